package dev.torc.verticles.time;

import dev.torc.cluster.time.Moment;
import java.lang.management.ManagementFactory;
import java.time.Instant;

/** The only class that reads the clocks of the machine. */
public final class SystemClock {
  private SystemClock() {}

  /** Steady time in nanoseconds, for durations. */
  public static long nanos() {
    return System.nanoTime();
  }

  /** The CPU time of the calling thread in nanoseconds; -1 if Java cannot measure it. */
  public static long threadCpuNanos() {
    var threads = ManagementFactory.getThreadMXBean();
    return threads.isCurrentThreadCpuTimeSupported() ? threads.getCurrentThreadCpuTime() : -1;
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
