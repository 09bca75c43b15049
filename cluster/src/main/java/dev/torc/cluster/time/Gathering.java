package dev.torc.cluster.time;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A short pause before a group of work, such as a batch of an executor, so that more work shares the group. The pause
 * ends early if enough work waits.
 *
 * <p>
 * Clients that have just got their replies soon send again. Without a pause they would miss the next group, and all
 * groups would be half as large. So the next group waits for them, for up to half of the time that the last one took.
 *
 * <p>
 * While threads wait for cores, a pause leaves no core idle, and larger groups cost less. Then the pause is longer, and
 * each arrival prolongs it.
 */
public final class Gathering {
  static final long MOST_NANOS = 4_000_000;
  /** While cores are short, a pause ends if nothing arrives for the time of so many groups. */
  static final int PATIENCE = 3;
  /** The limit of that time. The whole pause takes at most twice as long. */
  static final long MOST_PATIENCE_NANOS = 12_000_000;
  static final int ENOUGH = 32;

  private final LongSupplier clock;
  private final LongConsumer timer;
  private final BooleanSupplier lacksCores;
  private long begunNanos;
  private long untilNanos;
  private long timerNanos;
  /** How long the pause lasts after an arrival, and when it ends at the latest. */
  private long patienceNanos;
  private long latestNanos;
  private int expected;
  private int arrived;
  private boolean awaitsGroup;

  /** @param timer lets the owner ask {@link #holdsBack} again after so many nanoseconds */
  public Gathering(LongSupplier clock, LongConsumer timer, BooleanSupplier lacksCores) {
    this.clock = clock;
    this.timer = timer;
    this.lacksCores = lacksCores;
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
    long tookNanos = now - begunNanos;
    boolean isLong = lacksCores.getAsBoolean();
    patienceNanos = isLong ? Math.min(MOST_PATIENCE_NANOS, PATIENCE * tookNanos) : Math.min(MOST_NANOS, tookNanos / 2);
    latestNanos = now + (isLong ? 2 * patienceNanos : patienceNanos);
    untilNanos = now + patienceNanos;
    expected = Math.min(ENOUGH, whenAllAreBack);
    arrived = 0;
  }

  /** Whether the next group must wait. */
  public boolean holdsBack(int waiting) {
    if (awaitsGroup || waiting >= expected) {
      return awaitsGroup && waiting < ENOUGH;
    }
    long now = clock.getAsLong();
    if (waiting > arrived && untilNanos > now) {
      arrived = waiting;
      untilNanos = Math.min(latestNanos, now + patienceNanos);
    }
    if (untilNanos > now && (timerNanos <= now || timerNanos > untilNanos)) {
      timerNanos = untilNanos;
      timer.accept(untilNanos - now);
    }
    return untilNanos > now;
  }
}
