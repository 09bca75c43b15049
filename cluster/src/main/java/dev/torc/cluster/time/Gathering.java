package dev.torc.cluster.time;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A short pause before a group of work, such as a batch of an executor, so that more work shares the group. The pause
 * ends early if enough work waits.
 *
 * <p>
 * Clients that have just got their replies soon send again. Without a pause they would miss the next group, and all
 * groups would be half as large. So the next group waits for them, for up to half of the time that the last one took.
 */
public final class Gathering {
  static final long MOST_NANOS = 4_000_000;
  static final int ENOUGH = 32;

  private final LongSupplier clock;
  private final LongConsumer timer;
  private long begunNanos;
  private long untilNanos;
  private long timerNanos;
  private int expected;
  private boolean awaitsGroup;

  /** @param timer lets the owner ask {@link #holdsBack} again after so many nanoseconds */
  public Gathering(LongSupplier clock, LongConsumer timer) {
    this.clock = clock;
    this.timer = timer;
    this.timerNanos = clock.getAsLong();
  }

  /** A group begins. */
  public void onBegun() {
    begunNanos = clock.getAsLong();
    expected = 0;
  }

  /** Sets whether new work waits for a group that is in flight. */
  public void awaitGroup(boolean waits) {
    awaitsGroup = waits;
  }

  /** A group is answered. The argument is how much work waits when all clients of the group have sent again. */
  public void onAnswered(int whenAllAreBack) {
    long now = clock.getAsLong();
    untilNanos = now + Math.min(MOST_NANOS, (now - begunNanos) / 2);
    expected = Math.min(ENOUGH, whenAllAreBack);
  }

  /** Whether the next group must wait. */
  public boolean holdsBack(int waiting) {
    if (awaitsGroup || waiting >= expected) {
      return awaitsGroup && waiting < ENOUGH;
    }
    long now = clock.getAsLong();
    if (untilNanos > now && timerNanos <= now) {
      timerNanos = untilNanos;
      timer.accept(untilNanos - now);
    }
    return untilNanos > now;
  }
}
