package dev.torc.cluster.path.order;

import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Loop;
import java.util.function.LongSupplier;

/**
 * A short pause between two groups of work, such as the batches of an executor. Clients that have just got their
 * replies soon send again. Without a pause they would miss the next group, and all groups would be half as large. The
 * pause ends when these clients are back, or after half of the time that the last group took.
 */
public final class Gathering {
  static final long MOST_NANOS = 4_000_000;

  /** Runs a task on the caller's event loop. */
  interface Timer {
    void after(long nanos, Action task);
  }

  private final LongSupplier clock;
  private final Timer timer;
  private final Action ended;
  private long begunNanos;
  private long untilNanos;
  private int expected;
  private boolean hasTimer;

  /** @param ended runs when the time of a pause is over */
  public static Gathering on(Loop loop, Action ended) {
    return new Gathering(loop::nanos, loop::after, ended);
  }

  Gathering(LongSupplier clock, Timer timer, Action ended) {
    this.clock = clock;
    this.timer = timer;
    this.ended = ended;
  }

  /** A group begins. */
  public void onBegun() {
    begunNanos = clock.getAsLong();
    expected = 0;
  }

  /** @param whenAllAreBack how much work waits when all clients of the group have sent again */
  public void onAnswered(int whenAllAreBack) {
    long now = clock.getAsLong();
    untilNanos = now + Math.min(MOST_NANOS, (now - begunNanos) / 2);
    expected = whenAllAreBack;
  }

  /** Whether the next group must wait. */
  public boolean holdsBack(int waiting) {
    long leftNanos = waiting < expected ? untilNanos - clock.getAsLong() : 0;
    if (leftNanos > 0 && !hasTimer) {
      hasTimer = true;
      timer.after(leftNanos, () -> {
        hasTimer = false;
        ended.run();
      });
    }
    return leftNanos > 0;
  }
}
