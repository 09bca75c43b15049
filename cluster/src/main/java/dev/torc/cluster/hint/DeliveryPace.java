package dev.torc.cluster.hint;

import dev.torc.cluster.time.Backoff;
import dev.torc.cluster.upkeep.DelayWindow;

/**
 * How many hints go into one batch, and when the next batch may start. After each batch there is a pause as long as the
 * batch took, so the receiver is busy with hints for at most half of the time. After a failure the pause grows.
 *
 * <p>
 * On a busy machine every batch is slow, and that alone would shrink them to one hint. So a backlog has a schedule.
 * While delivery is behind it, batches grow and follow each other without a pause.
 */
final class DeliveryPace {
  static final int FIRST = 4;
  /** Larger than for other background work, because a batch waits for a disk. */
  private static final long SLACK_MILLIS = 20;
  private static final long FIRST_WAIT_MILLIS = 500;
  private static final long LONGEST_WAIT_MILLIS = 8_000;

  /** The schedule delivers the greatest backlog within this time, but no fewer hints than this. */
  static final long SCHEDULE_MILLIS = 20_000;
  private static final long LEAST_SCHEDULED = 2_000;
  private static final int LARGEST = 2_048;

  /** A batch that takes longer comes near its timeout. */
  private static final long LONG_MILLIS = 500;

  private long greatestBacklog;

  /** How many hints delivery is behind the schedule. */
  private double behind;
  private int mostUrgent = DelayWindow.LARGEST;
  private long scheduledAt = Long.MAX_VALUE;
  private final DelayWindow window = new DelayWindow(FIRST, SLACK_MILLIS);
  private final Backoff backoff = new Backoff(FIRST_WAIT_MILLIS, LONGEST_WAIT_MILLIS);
  private long resumesAt = Long.MIN_VALUE;

  int batch() {
    return (int) Math.max(window.size(), Math.min(behind, mostUrgent));
  }

  /** So many hints wait for the receiver. */
  void onBacklog(long hints) {
    greatestBacklog = Math.max(Math.max(greatestBacklog, hints), LEAST_SCHEDULED);
  }

  boolean isPausing(long nowMillis) {
    return nowMillis < resumesAt;
  }

  void onDelivered(long startedAtMillis, long nowMillis) {
    long took = nowMillis - startedAtMillis;
    double due = (double) greatestBacklog * (nowMillis - Math.min(scheduledAt, startedAtMillis)) / SCHEDULE_MILLIS;
    behind = Math.clamp(behind + due - batch(), 0, 2 * LARGEST);
    scheduledAt = nowMillis;
    mostUrgent = Math.clamp(took > LONG_MILLIS ? mostUrgent / 2 : mostUrgent + DelayWindow.LARGEST, DelayWindow.LARGEST,
        LARGEST);
    window.onAnswered(took, false, 1);
    resumesAt = behind > 0 ? nowMillis : nowMillis + took;
    backoff.reset();
  }

  /** The batch was refused or not answered. */
  void onFailed(long nowMillis) {
    window.halve();
    mostUrgent /= 2;
    scheduledAt = Long.MAX_VALUE;
    resumesAt = nowMillis + backoff.nextMillis();
  }

  /** The receiver is back, so the next batch may start at once. */
  void onUp() {
    resumesAt = Long.MIN_VALUE;
    backoff.reset();
  }
}
