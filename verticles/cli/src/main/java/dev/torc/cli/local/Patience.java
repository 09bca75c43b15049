package dev.torc.cli.local;

import dev.torc.verticles.time.SystemClock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Waits for a condition, which it checks at a fixed interval. The wait ends when the condition holds, the time is up,
 * or {@link #end} is called.
 */
public final class Patience {

  private static final long LOOK_MILLIS = 100;

  private final CountDownLatch ended = new CountDownLatch(1);

  /** Whether the condition held in time. */
  public boolean until(BooleanSupplier condition, Duration limit) {
    long begin = SystemClock.nanos();
    while (!condition.getAsBoolean()) {
      if (SystemClock.nanos() - begin > limit.toNanos() || rest(LOOK_MILLIS)) {
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  /** Pauses. Returns whether the wait was ended. */
  public boolean rest(long millis) {
    try {
      return ended.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  public void end() {
    ended.countDown();
  }
}
