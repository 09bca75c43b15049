package dev.torc.cluster.pubsub.notification;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides when this node may have missed a write through another node, so that its clients must drop their caches. The
 * node subscribes to the {@link ChangeFeed} of each peer several times a second, and each answer is a report.
 *
 * <ul>
 * <li>A report that does not follow the one before it shows a loss, a restart, or a subscription that had ended.
 * <li>A silent peer may take writes. So the caches are dropped each second until it answers or is down.
 * <li>The last writes of a peer that is down may still be applied. So these drops continue until the writes have
 * settled. Those for {@link LateCommits} follow, also after a restart.
 * </ul>
 */
public final class ChangeWatch {
  static final long SILENT_MILLIS = 3_000;
  static final long DROP_EVERY_MILLIS = 1_000;
  /** So long the first client waits for the peers to answer. */
  static final long OPENING_MILLIS = 1_000;

  private final long settleMillis;
  private final long beganMillis;
  private final LateCommits lateCommits;
  private final TreeMap<NodeId, Source> sources = new TreeMap<>();
  private long nextDropMillis = Long.MIN_VALUE;

  private static final class Source {
    /** Null until the peer has answered. */
    private ChangeReport last;
    private long heardMillis;

    private Source(long heardMillis) {
      this.heardMillis = heardMillis;
    }
  }

  /**
   * @param peers the other members that are not down
   * @param settleMillis as for {@link ChangeFeed}
   * @param lifeMillis the same
   */
  public ChangeWatch(List<NodeId> peers, long settleMillis, long lifeMillis, long nowMillis) {
    this.lateCommits = new LateCommits(settleMillis, lifeMillis);
    this.settleMillis = settleMillis;
    this.beganMillis = nowMillis;
    peers.forEach(peer -> sources.put(peer, new Source(nowMillis)));
  }

  /** Whether clients may begin to cache. A peer that answers later makes them drop what they have. */
  public boolean isOpen(long nowMillis) {
    return nowMillis - beganMillis >= OPENING_MILLIS || sources.values().stream().allMatch(it -> it.last != null);
  }

  /** Returns what the clients must drop. */
  public ChangedKeys onReport(ChangeReport report, long nowMillis) {
    var source = sources.computeIfAbsent(report.from(), unknown -> new Source(nowMillis));
    boolean follows = source.last != null && source.last.stream() == report.stream()
        && source.last.number() + 1 == report.number();
    if (source.last != null && source.last.stream() != report.stream()) {
      lateCommits.onDoubt(nowMillis);
    }
    source.last = report;
    source.heardMillis = nowMillis;
    return follows ? report.keys() : ChangedKeys.EVERYTHING;
  }

  /**
   * Returns what the clients must drop.
   *
   * @param peers the other members that are not down
   */
  public ChangedKeys onTick(List<NodeId> peers, long nowMillis) {
    peers.forEach(peer -> sources.computeIfAbsent(peer, unknown -> new Source(nowMillis)));
    if (lateCommits.onTick(nowMillis)) {
      return ChangedKeys.EVERYTHING;
    }
    if (nowMillis < nextDropMillis
        || sources.values().stream().allMatch(source -> nowMillis - source.heardMillis < SILENT_MILLIS)) {
      return ChangedKeys.NONE;
    }
    nextDropMillis = nowMillis + DROP_EVERY_MILLIS;
    if (sources.entrySet().removeIf(source -> !peers.contains(source.getKey())
        && nowMillis - source.getValue().heardMillis >= SILENT_MILLIS + settleMillis)) {
      lateCommits.onDoubt(nowMillis);
    }
    return ChangedKeys.EVERYTHING;
  }
}
