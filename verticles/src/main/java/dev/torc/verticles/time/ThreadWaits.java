package dev.torc.verticles.time;

/**
 * The time in which a thread has not run since its work began. It has waited for a core, the disk or the garbage
 * collector. Only that thread may use it.
 */
public final class ThreadWaits {
  private static final long SHARED_NANOS = 2_000_000;
  private static final ThreadLocal<ThreadWaits> LATEST = ThreadLocal.withInitial(ThreadWaits::new);

  private final long startCpuNanos = SystemClock.threadCpuNanos();
  private final long startNanos = SystemClock.nanos();

  private ThreadWaits() {}

  /** The CPU time is a system call. So short pieces of work that follow each other share one reading. */
  public static ThreadWaits begin() {
    if (SystemClock.nanos() - LATEST.get().startNanos > SHARED_NANOS) {
      LATEST.set(new ThreadWaits());
    }
    return LATEST.get();
  }

  /** @param maxMillis other commands wait for the work, so it must end also if it gets almost no CPU time */
  public long nanos(long maxMillis) {
    long ranNanos = SystemClock.threadCpuNanos() - startCpuNanos;
    return startCpuNanos < 0 ? 0 : Math.clamp(SystemClock.nanos() - startNanos - ranNanos, 0, 1_000_000 * maxMillis);
  }
}
