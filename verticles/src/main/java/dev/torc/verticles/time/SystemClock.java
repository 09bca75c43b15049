package dev.torc.verticles.time;

import dev.torc.cluster.data.time.Moment;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;

/** The only class that reads the clocks of the machine. Decisions about data use the {@link NodeClock}. */
public final class SystemClock {
  private static final long START_OFFSET_MILLIS = wallMillis() - nanos() / 1_000_000;

  private SystemClock() {}

  /** Steady time in nanoseconds, for durations. */
  public static long nanos() {
    return System.nanoTime();
  }

  /** The CPU time of the calling thread in nanoseconds; -1 if Java cannot measure it. */
  public static long threadCpuNanos() {
    return Threads.ALL.isCurrentThreadCpuTimeSupported() ? Threads.ALL.getCurrentThreadCpuTime() : -1;
  }

  /** The same of another thread; also -1 if it does not run. */
  public static long cpuNanos(Thread thread) {
    return Threads.ALL.isThreadCpuTimeSupported() ? Threads.ALL.getThreadCpuTime(thread.threadId()) : -1;
  }

  /** Loaded at the first use. */
  private static final class Threads {
    private static final ThreadMXBean ALL = ManagementFactory.getThreadMXBean();
  }

  /** The time of day at the start of the process, plus the steady time since. For timeouts and ages. */
  public static long steadyWallMillis() {
    return START_OFFSET_MILLIS + nanos() / 1_000_000;
  }

  /** It may jump. ArchitectureTest lists the classes that may read it. */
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
