package dev.torc.verticles.time;

import dev.torc.cluster.time.Moment;
import java.lang.management.ManagementFactory;
import java.time.Instant;

/** The only class that reads the clocks of the machine. Decisions about data use the {@link NodeClock}. */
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

  public static Moment now() {
    return new Moment(nanos() / 1_000_000, System.currentTimeMillis());
  }
}
