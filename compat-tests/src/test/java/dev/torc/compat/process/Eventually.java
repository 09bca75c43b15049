package dev.torc.compat.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for a condition, with a deadline. */
public final class Eventually {
  private static final long PAUSE_NANOS = 10_000_000;
  private static final long LONGEST_PAUSE_NANOS = 500_000_000;
  /**
   * The pause between two checks is this many times as long as a check. So the checks do not delay what they wait for.
   */
  private static final int PATIENCE = 4;
  /** The pause also grows with the wait, so a long wait needs few checks. */
  private static final int WAIT_PER_PAUSE = 30;

  /** A condition whose check may fail, for example while a node does not answer yet. */
  public interface Condition {
    boolean holds() throws Exception;
  }

  private Eventually() {}

  /**
   * @throws AssertionError if the condition does not hold within the limit; the cause is the last failure of the check
   */
  public static void that(String what, Duration limit, Condition condition) {
    long begin = System.nanoTime();
    long deadline = begin + limit.toNanos();
    Exception last = null;
    do {
      long asked = System.nanoTime();
      try {
        if (condition.holds()) {
          return;
        }
        last = null;
      } catch (Exception notYet) {
        last = notYet;
      }
      long pauseNanos = Math.max(PATIENCE * (System.nanoTime() - asked), (asked - begin) / WAIT_PER_PAUSE);
      LockSupport.parkNanos(Math.clamp(pauseNanos, PAUSE_NANOS, LONGEST_PAUSE_NANOS));
    } while (System.nanoTime() < deadline);
    throw new AssertionError("not within " + limit.toMillis() + " ms: " + what, last);
  }

  /**
   * Waits for a fixed time, if the passing of time is what the test needs. For example, a hang of five seconds takes
   * five seconds.
   */
  public static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
