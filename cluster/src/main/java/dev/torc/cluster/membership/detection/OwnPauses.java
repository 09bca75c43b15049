package dev.torc.cluster.membership.detection;

import dev.torc.cluster.data.time.Moment;

/**
 * This node's own pauses: a long garbage collection, a stopped process, a suspended machine. During a pause a node
 * hears no peer, which says nothing about the peers. So the failure detector counts only the time that this node was
 * awake. After a long pause, and while it is isolated, a node does not vote for some seconds.
 *
 * <p>
 * While a machine is suspended, its steady clock stands still too. Only the time of day shows that pause. A time of day
 * that is set forward looks the same, and then a node holds its votes without need.
 */
public final class OwnPauses {
  /** Events arrive some ten times a second, so a longer gap between two of them is a pause. */
  private static final int NOTICED_MILLIS = 500;
  private static final int LONG_MILLIS = 2_000;
  private static final int SILENCE_MILLIS = 10_000;
  private static final int CATCHES_UP_MILLIS = 1_000;

  private Moment last;
  private long pausedMillis;
  private long silentUntilMillis = Long.MIN_VALUE;
  private long caughtUpAtMillis = Long.MIN_VALUE;

  /** The time now, in milliseconds that this node was awake. Must be called at every event. */
  public long awake(Moment now) {
    long gap = last == null ? 0 : now.steadyMillis() - last.steadyMillis();
    long suspended = last == null ? 0 : now.wallMillis() - last.wallMillis() - gap;
    last = now;
    if (gap > NOTICED_MILLIS) {
      pausedMillis += gap;
    }
    long awake = now.steadyMillis() - pausedMillis;
    if (Math.max(gap, suspended) > NOTICED_MILLIS) {
      caughtUpAtMillis = awake + CATCHES_UP_MILLIS;
    }
    if (gap > LONG_MILLIS || suspended > LONG_MILLIS) {
      holdVotes(awake);
    }
    return awake;
  }

  /** For some seconds from now on this node does not vote. */
  void holdVotes(long awakeMillis) {
    silentUntilMillis = awakeMillis + SILENCE_MILLIS;
  }

  /** Whether arriving messages were sent just now. After a pause the messages that waited arrive first. */
  boolean hasCaughtUp(long awakeMillis) {
    return awakeMillis >= caughtUpAtMillis;
  }

  boolean mayVote(long awakeMillis) {
    return awakeMillis >= silentUntilMillis;
  }
}
