package dev.torc.cluster.link;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.table.LongTable;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.time.Probation;
import java.util.List;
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
public final class PeerEstimates {
  /** A shorter time would measure pauses of this node. */
  public static final long SOONEST_MILLIS = 5;
  /** An event loop without an event for this long was paused. */
  public static final long PAUSED_MILLIS = 200;

  /**
   * For this long, a replica that is catching up is asked after the others. Its answers would not count, and it is busy
   * with its own recovery.
   */
  public static final long CATCHING_UP_MILLIS = 10_000;
  /** For this many request timeouts, a node that has come up is asked after the others. */
  public static final int NEW_TIMEOUTS = 2;
  /**
   * The first step of a new process is often late. A node with a slow disk forwards its writes, and these end as
   * uncertain if the other replica has just died. So one late answer is not enough for that.
   */
  private static final int LATE_ANSWERS_OF_OWN_DISK = 2;
  /** Within this time, a node that answers again finds out that it has missed writes. */
  private static final long PROBATION_MILLIS = 1_000;

  private final LongTable<PeerEstimate> nodes = new LongTable<>();
  /** Until when a node is asked after the others because it is catching up or has just come up. */
  private final TreeMap<NodeId, Long> behindUntil = new TreeMap<>();
  private final long latestMillis;
  private final long timeoutMillis;
  private long lastAwake = Long.MIN_VALUE / 2;
  private long awakeSince = Long.MIN_VALUE / 2;

  public PeerEstimates(NodeId self, long speculateAfterMillis, long timeoutMillis) {
    nodes.put(self.value(), new PeerEstimate(LATE_ANSWERS_OF_OWN_DISK));
    this.latestMillis = speculateAfterMillis;
    this.timeoutMillis = timeoutMillis;
  }

  /** Must be called at every event and every tick. */
  public void onAwake(Moment now) {
    if (now.steadyMillis() - lastAwake > PAUSED_MILLIS) {
      awakeSince = now.steadyMillis();
    }
    lastAwake = now.steadyMillis();
  }

  public void onAsked(NodeId node, boolean isForward, long askedAt) {
    of(node).onAsked(isForward, askedAt);
  }

  public void onAnswer(NodeId node, boolean isForward, long askedAt, Moment now) {
    var latency = of(node);
    if (askedAt < awakeSince) {
      latency.onAnswer(isForward, now.steadyMillis());
    } else {
      latency.onAnswer(isForward, now.steadyMillis() - askedAt, slowAfterMillis(latency), now.steadyMillis());
    }
  }

  /** The answer is not expected any more. */
  public void onGivenUp(NodeId node, boolean isForward, long askedAt, Moment now) {
    var latency = of(node);
    long waited = now.steadyMillis() - Math.max(askedAt, awakeSince);
    latency.onGivenUp(isForward, waited, isForward ? timeoutMillis / 4 : slowAfterMillis(latency), now.steadyMillis());
  }

  /** Bytes of the peer have arrived on the link, perhaps only a part of a message. */
  public void onBytes(NodeId peer, long steadyMillis) {
    of(peer).onBytes(steadyMillis);
  }

  /** The peer has answered a ping after this time. */
  public void onRoundTrip(NodeId peer, long micros) {
    of(peer).roundTrip.onSample(micros);
  }

  /** The round-trip time of the network alone. It is 0 for this node, and before the first ping. */
  public long distanceMicros(NodeId node) {
    return of(node).roundTrip.distanceMicros();
  }

  /** The greatest distance of these nodes. It has the ceiling of {@link #roundTripMillis}. */
  public long farthestMillis(List<NodeId> among) {
    long micros = 0;
    for (var node : among) {
      micros = Math.max(micros, distanceMicros(node));
    }
    return Math.min(RoundTrip.MAX_MILLIS, micros / 1_000);
  }

  /** The time within which the node answers a ping. It includes the variance, and has a ceiling. */
  public long roundTripMillis(NodeId node) {
    return of(node).roundTrip.timeoutMillis();
  }

  /** For how long no byte has arrived while the node owes an answer; 0 if it owes none. */
  public long quietMillis(NodeId node, Moment now) {
    return of(node).quietMillis(awakeSince, now.steadyMillis());
  }

  /** The ledger of the node, or one of its executors, has answered. They may hang while its link is lively. */
  public void onOrderedAnswer(NodeId node, Moment now) {
    of(node).orderedAnswerAt = now.steadyMillis();
  }

  public long sinceOrderedAnswerMillis(NodeId node, Moment now) {
    return now.steadyMillis() - of(node).orderedAnswerAt;
  }

  /** @param isLate whether the node's vote on a batch has come much later than those of a majority, or not at all */
  public void onVote(NodeId node, boolean isLate) {
    var estimate = of(node);
    estimate.lateVotes = Math.clamp(estimate.lateVotes + (isLate ? 1L : -1L), 0, 2 * PeerEstimate.LATE_VOTES);
  }

  /** The ledger of a node may hang while its link and its shards answer. */
  public boolean votesLate(NodeId node) {
    return of(node).lateVotes >= PeerEstimate.LATE_VOTES;
  }

  /** The node has not served a request as its executor. Other nodes execute in its place for a while. */
  public void onPassedOver(NodeId node, Moment now) {
    var estimate = of(node);
    estimate.probation = estimate.probation == null ? new Probation(PROBATION_MILLIS) : estimate.probation;
    estimate.probation.onFault(now);
  }

  public boolean isOnProbation(NodeId node, Moment now) {
    return of(node).probation instanceof Probation it && it.lasts(now);
  }

  /** How long to wait for the node's answer before another node is asked. */
  public long expectedMillis(NodeId node) {
    long p99 = of(node).p99Millis();
    return p99 < 0 ? latestMillis : Math.min(latestMillis, Math.max(SOONEST_MILLIS, p99));
  }

  /** The part of {@link #quietMillis} that the round trip does not explain. */
  public long silentMillis(NodeId node, Moment now) {
    return Math.max(0, quietMillis(node, now) - roundTripMillis(node));
  }

  public boolean isSlow(NodeId node, Moment now) {
    var latency = nodes.find(node.value());
    return latency != null
        && latency.isSlow(awakeSince, slowAfterMillis(latency), timeoutMillis / 4, now.steadyMillis());
  }

  /** The node has answered that it is catching up, or that its disk fails. */
  public void onCatchingUp(NodeId node, Moment now) {
    behindUntil.merge(node, now.steadyMillis() + CATCHING_UP_MILLIS, Math::max);
  }

  public void onUp(NodeId node) {
    behindUntil.merge(node, lastAwake + NEW_TIMEOUTS * timeoutMillis, Math::max);
  }

  /** Whether the node is asked after the others although it is not slow. */
  public boolean isBehind(NodeId node, Moment now) {
    var until = behindUntil.isEmpty() ? null : behindUntil.get(node);
    return until != null && now.steadyMillis() < until;
  }

  private long slowAfterMillis(PeerEstimate latency) {
    return Math.min(Math.max(1, timeoutMillis / 4), Math.max(latestMillis, 2 * latency.p99Millis()));
  }

  private PeerEstimate of(NodeId node) {
    var latency = nodes.find(node.value());
    if (latency == null) {
      latency = new PeerEstimate(1);
      nodes.put(node.value(), latency);
    }
    return latency;
  }
}
