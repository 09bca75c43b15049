package dev.torc.verticles.client.script;

import dev.torc.verticles.time.SystemClock;

/**
 * The time in which a thread has not run since its script began. It has waited for a core, the disk or the garbage
 * collector. Only that thread may use it.
 */
final class ScriptWaits {
  /** Other commands wait for the script. So it must end also if it gets almost no CPU time. */
  private static final long LEAST_LIMIT_NANOS = 2_500_000_000L;
  private static final long SHARED_NANOS = 2_000_000;
  private static final ThreadLocal<ScriptWaits> LATEST = ThreadLocal.withInitial(ScriptWaits::new);

  private final long startCpuNanos = SystemClock.threadCpuNanos();
  private final long startNanos = SystemClock.nanos();

  private ScriptWaits() {}

  /** The CPU time is a system call. So short scripts that follow each other share one reading. */
  static ScriptWaits begin() {
    if (SystemClock.nanos() - LATEST.get().startNanos > SHARED_NANOS) {
      LATEST.set(new ScriptWaits());
    }
    return LATEST.get();
  }

  /** @param scriptMillis a script may wait for as long as it may run */
  long nanos(long scriptMillis) {
    long ranNanos = SystemClock.threadCpuNanos() - startCpuNanos;
    return startCpuNanos < 0
        ? 0
        : Math.clamp(SystemClock.nanos() - startNanos - ranNanos, 0,
            Math.max(LEAST_LIMIT_NANOS, 1_000_000 * scriptMillis));
  }
}
