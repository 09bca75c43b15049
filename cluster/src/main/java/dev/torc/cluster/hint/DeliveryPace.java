package dev.torc.cluster.hint;

import dev.torc.cluster.time.Backoff;
import dev.torc.cluster.upkeep.DelayWindow;

/**
 * How many hints go into one batch, and when the next batch may start. After each batch there is a pause as long as the
 * batch took, so the receiver is busy with hints for at most half of the time. After a failure the pause grows.
 */
final class DeliveryPace {
  static final int FIRST = 4;
  /** Larger than for other background work, because a batch waits for a disk. */
  private static final long SLACK_MILLIS = 20;
  private static final long FIRST_WAIT_MILLIS = 500;
  private static final long LONGEST_WAIT_MILLIS = 8_000;

  private final DelayWindow window = new DelayWindow(FIRST, SLACK_MILLIS);
  private final Backoff backoff = new Backoff(FIRST_WAIT_MILLIS, LONGEST_WAIT_MILLIS);
  private long resumesAt = Long.MIN_VALUE;

  int batch() {
    return (int) window.size();
  }

  boolean isPausing(long nowMillis) {
    return nowMillis < resumesAt;
  }

  void onDelivered(long startedAtMillis, long nowMillis) {
    long took = nowMillis - startedAtMillis;
    window.onAnswered(took, false, 1);
    resumesAt = nowMillis + took;
    backoff.reset();
  }

  /** The batch was refused or not answered. */
  void onFailed(long nowMillis) {
    window.halve();
    resumesAt = nowMillis + backoff.nextMillis();
  }

  /** The receiver is back, so the next batch may start at once. */
  void onUp() {
    resumesAt = Long.MIN_VALUE;
    backoff.reset();
  }
}
