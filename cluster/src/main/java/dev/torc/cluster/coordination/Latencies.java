package dev.torc.cluster.coordination;

import dev.torc.cluster.coordination.operation.CoordinatorConfig;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.table.LongTable;
import dev.torc.cluster.time.Moment;
import java.util.TreeMap;

/**
 * Which nodes are slow. A slow node is not down: its connections and heartbeats continue, but its answers come late.
 * Each coordinator decides this for itself, and it only changes the order in which the coordinator asks replicas.
 *
 * <p>
 * A node is slow when it answers later than twice its own p99 and later than {@code speculate-after}. A quarter of a
 * request's timeout is always too late. A node is also slow when it has sent nothing for that long while an answer is
 * open. A slow node is asked last. It still gets every write, and a few answers in time end its slow period. A node
 * measures its own disk in the same way, by the writes that its peers send to it.
 *
 * <p>
 * A replica that is catching up is asked after the others, because its answer does not count. So is a replica that has
 * just come up: a new process is slow, and it lacks the writes of its downtime. After a while both are asked in the
 * usual order again.
 *
 * <p>
 * If this node itself was paused, all answers seem late. So requests from before the end of a pause are not measured.
 */
final class Latencies {
  /** A shorter time would measure pauses of this node. */
  static final long SOONEST_MILLIS = 5;
  /** An event loop without an event for this long was paused. */
  static final long PAUSED_MILLIS = 200;

  /**
   * For this long, a replica that is catching up is asked after the others. Its answers would not count, and it is busy
   * with its own recovery.
   */
  static final long CATCHING_UP_MILLIS = 10_000;
  /** For this many request timeouts, a node that has come up is asked after the others. */
  static final int NEW_TIMEOUTS = 2;
  /**
   * The first step of a new process is often late. A node with a slow disk forwards its writes, and these end as
   * uncertain if the other replica has just died. So one late answer is not enough for that.
   */
  private static final int LATE_ANSWERS_OF_OWN_DISK = 2;

  private final LongTable<Latency> nodes = new LongTable<>();
  /** Until when a node is asked after the others because it is catching up or has just come up. */
  private final TreeMap<NodeId, Long> behindUntil = new TreeMap<>();
  private final long latestMillis;
  private final long timeoutMillis;
  private long lastAwake = Long.MIN_VALUE / 2;
  private long awakeSince = Long.MIN_VALUE / 2;

  Latencies(NodeId self, CoordinatorConfig config) {
    nodes.put(self.value(), new Latency(LATE_ANSWERS_OF_OWN_DISK));
    this.latestMillis = config.speculateAfterMillis();
    this.timeoutMillis = config.timeoutMillis();
  }

  /** Must be called at every event and every tick. */
  void onAwake(Moment now) {
    if (now.steadyMillis() - lastAwake > PAUSED_MILLIS) {
      awakeSince = now.steadyMillis();
    }
    lastAwake = now.steadyMillis();
  }

  void onAsked(NodeId node, boolean isForward, long askedAt) {
    of(node).onAsked(isForward, askedAt);
  }

  void onAnswer(NodeId node, boolean isForward, long askedAt, Moment now) {
    var latency = of(node);
    if (askedAt < awakeSince) {
      latency.onAnswer(isForward, now.steadyMillis());
    } else {
      latency.onAnswer(isForward, now.steadyMillis() - askedAt, slowAfterMillis(latency), now.steadyMillis());
    }
  }

  /** The answer is not expected any more. */
  void onGivenUp(Call.OfOperation call, Moment now) {
    var latency = of(call.replica());
    long waited = now.steadyMillis() - Math.max(call.askedAt(), awakeSince);
    latency.onGivenUp(call.isForward(), waited, call.isForward() ? timeoutMillis / 4 : slowAfterMillis(latency),
        now.steadyMillis());
  }

  /** How long to wait for the node's answer before another node is asked. */
  long expectedMillis(NodeId node) {
    long p99 = of(node).p99Millis();
    return p99 < 0 ? latestMillis : Math.min(latestMillis, Math.max(SOONEST_MILLIS, p99));
  }

  long silentMillis(NodeId node, Moment now) {
    return of(node).silentMillis(awakeSince, now.steadyMillis());
  }

  boolean isSlow(NodeId node, Moment now) {
    var latency = nodes.find(node.value());
    return latency != null
        && latency.isSlow(awakeSince, slowAfterMillis(latency), timeoutMillis / 4, now.steadyMillis());
  }

  /** The node has answered that it is catching up, or that its disk fails. */
  void onCatchingUp(NodeId node, Moment now) {
    behindUntil.merge(node, now.steadyMillis() + CATCHING_UP_MILLIS, Math::max);
  }

  void onUp(NodeId node) {
    behindUntil.merge(node, lastAwake + NEW_TIMEOUTS * timeoutMillis, Math::max);
  }

  /** Whether the node is asked after the others although it is not slow. */
  boolean isBehind(NodeId node, Moment now) {
    var until = behindUntil.isEmpty() ? null : behindUntil.get(node);
    return until != null && now.steadyMillis() < until;
  }

  private long slowAfterMillis(Latency latency) {
    return Math.min(Math.max(1, timeoutMillis / 4), Math.max(latestMillis, 2 * latency.p99Millis()));
  }

  private Latency of(NodeId node) {
    var latency = nodes.find(node.value());
    if (latency == null) {
      latency = new Latency(1);
      nodes.put(node.value(), latency);
    }
    return latency;
  }
}
