package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.time.Backoff;

/**
 * When all caches must be dropped because a request may have committed without a report. The node of its client reports
 * a request, but the executor can commit after that node has given up or has died. So the caches are dropped with
 * growing pauses, until no such request can be alive.
 */
final class LateCommits {
  private static final long NEVER = Long.MAX_VALUE;

  private final Backoff pauses;
  private final long lifeMillis;
  private long dueMillis = NEVER;
  private long untilMillis;

  /** The times are those of {@link ChangeFeed}. */
  LateCommits(long settleMillis, long lifeMillis) {
    this.pauses = new Backoff(2 * settleMillis, lifeMillis);
    this.lifeMillis = lifeMillis;
  }

  /** A request may be alive whose outcome no node awaits. */
  void onDoubt(long nowMillis) {
    pauses.reset();
    dueMillis = Math.min(dueMillis, nowMillis + pauses.nextMillis());
    untilMillis = nowMillis + lifeMillis;
  }

  /** Returns whether the caches must be dropped now. */
  boolean onTick(long nowMillis) {
    if (nowMillis < dueMillis) {
      return false;
    }
    dueMillis = nowMillis < untilMillis ? Math.min(untilMillis, nowMillis + pauses.nextMillis()) : NEVER;
    return true;
  }
}
