package dev.torc.verticles.time;

import dev.torc.cluster.time.Moment;
import java.time.Instant;

/** The only class that reads the clocks of the machine. */
public final class SystemClock {
  private SystemClock() {}

  /** Steady time in nanoseconds, for durations. */
  public static long nanos() {
    return System.nanoTime();
  }

  public static long wallMillis() {
    return System.currentTimeMillis();
  }

  public static long wallMicros() {
    var now = Instant.now();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
  }

  /** As {@link #now}, but within one millisecond of steady time the wall clock is read only once. */
  public static Moment after(Moment last) {
    long steadyMillis = nanos() / 1_000_000;
    return steadyMillis == last.steadyMillis() ? last : new Moment(steadyMillis, System.currentTimeMillis());
  }

  public static Moment now() {
    return new Moment(nanos() / 1_000_000, System.currentTimeMillis());
  }
}
