package dev.torc.cluster.network.link;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.table.LongTable;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.time.Probation;
import dev.torc.cluster.data.version.Outlines;
import java.util.List;

/**
 * One estimate for each node, from which all times derive that depend on the network. Each event loop has its own.
 *
 * <p>
 * A node is <i>silent</i> while it owes an answer and no byte of it arrives. It is <i>slow</i> if its answers come
 * late, although its bytes may arrive. Both count beyond the round trip. An answer is late after twice its usual time,
 * between {@code speculate-after} and a quarter of a request's timeout. Large values add their time. A slow node is
 * asked last. It still gets every write, and a few answers in time end its slow period. A node measures its own disk in
 * the same way, by the writes that its peers send to it.
 *
 * <p>
 * A replica that is catching up is asked after the others, because its answer does not count. So is a replica that has
 * just come up: a new process is slow, and it lacks the writes of its downtime. After a while both are asked in the
 * usual order again.
 *
 * <p>
 * If this node itself was paused, all answers seem late. So requests from before the end of a pause are not measured.
 * If it lacks CPU time, each node gets the <i>slack</i> of its {@link LocalHealth}.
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
  private final NodeId self;
  private final long speculateAfterMillis;
  private final long timeoutMillis;
  private final long quarterTimeoutMillis;
  private final LocalHealth health;
  private long lastAwake = Long.MIN_VALUE / 2;
  private long awakeSince = Long.MIN_VALUE / 2;

  public PeerEstimates(NodeId self, long speculateAfterMillis, long timeoutMillis) {
    nodes.put(self.value(), new PeerEstimate(LATE_ANSWERS_OF_OWN_DISK));
    this.self = self;
    this.health = new LocalHealth(timeoutMillis);
    this.speculateAfterMillis = speculateAfterMillis;
    this.timeoutMillis = timeoutMillis;
    this.quarterTimeoutMillis = timeoutMillis / 4;
  }

  /** Must be called at every event and every tick. */
  public void onAwake(Moment now) {
    if (now.steadyMillis() - lastAwake > PAUSED_MILLIS) {
      awakeSince = now.steadyMillis();
    }
    lastAwake = now.steadyMillis();
    health.onTime(lastAwake);
  }

  /** The same while an operation is open. The loop then has quick ticks, so a gap between events is a delay. */
  public void onBusy(Moment now) {
    health.onOwnStep(now.steadyMillis() - lastAwake, now.steadyMillis());
    onAwake(now);
  }

  /** As {@link LocalHealth#slackMillis}. */
  public long slackMillis() {
    return health.slackMillis();
  }

  /** Whether this node lacks CPU time. */
  public boolean isStarved() { return slackMillis() > 0; }

  /** As {@link LocalHealth#wasStarved}. */
  public boolean wasStarved() {
    return health.wasStarved();
  }

  /** @param mayWait whether the answer may wait for other nodes, as that of a whole operation or of a lock does */
  public void onAsked(NodeId node, boolean mayWait, long askedAt) {
    of(node).onAsked(mayWait, askedAt);
  }

  public void onAnswer(NodeId node, boolean mayWait, long askedAt, Moment now) {
    var estimate = of(node);
    estimate.onAnswer(mayWait, now.steadyMillis());
    if (mayWait) {
      return;
    }
    long millis = now.steadyMillis() - askedAt;
    long transferMillis = estimate.transferMillis(askedAt);
    if (node.equals(self)) {
      health.onOwnStep(millis - transferMillis, now.steadyMillis());
    } else {
      health.onPeerStep(node, millis - transferMillis - estimate.distanceMillis(), now.steadyMillis());
    }
    if (askedAt < awakeSince) {
      return;
    }
    long limitMillis = slowAfterMillis(estimate, false);
    if (transferMillis == 0) {
      estimate.onStepTime(Math.min(millis, limitMillis));
    }
    if (millis > limitMillis + transferMillis) {
      estimate.onLate(now.steadyMillis());
    } else {
      estimate.onQuick(now.steadyMillis());
    }
  }

  /** The answer is not expected any more. */
  public void onGivenUp(NodeId node, boolean mayWait, long askedAt, Moment now) {
    var estimate = of(node);
    estimate.onGivenUp(mayWait, !node.equals(self));
    long waitedMillis = now.steadyMillis() - Math.max(askedAt, awakeSince);
    if (waitedMillis > slowAfterMillis(estimate, mayWait) + estimate.transferMillis(askedAt)) {
      estimate.onSlow(now.steadyMillis());
    }
  }

  /** A request with values of this size goes to the node. {@link #onTransferred} must follow. */
  public void onSending(NodeId node, long bytes) {
    if (bytes > Outlines.LARGE_BYTES) {
      of(node).onSending(bytes);
    }
  }

  /** The request has ended. Called before {@link #onAnswer} or {@link #onGivenUp}. */
  public void onTransferred(NodeId node, long sentBytes, long receivedBytes, Moment now) {
    if (Math.max(sentBytes, receivedBytes) > Outlines.LARGE_BYTES) {
      of(node).onTransferred(sentBytes > Outlines.LARGE_BYTES ? sentBytes : 0, receivedBytes, now.steadyMillis());
    }
  }

  /** How much longer a request of this time may take, because large values share its link. */
  public long transferMillis(NodeId node, long askedAt) {
    return of(node).transferMillis(askedAt);
  }

  /** Bytes of the peer have arrived on the link, perhaps only a part of a message. */
  public void onBytes(NodeId peer, long steadyMillis) {
    of(peer).onBytes(steadyMillis);
  }

  void onReceiving(NodeId peer, long unfinishedBytes) {
    of(peer).receivingBytes = unfinishedBytes;
  }

  /** How much of the node's large answers has arrived so far. */
  public long receivingBytes(NodeId node) {
    return of(node).receivingBytes;
  }

  /** The peer has answered a ping after this time. A starved node would take its own delays for distance. */
  public void onRoundTrip(NodeId peer, long micros) {
    var pings = of(peer).pings;
    health.onPeerStep(peer, pings.isKnown() ? micros / 1_000 - pings.distanceMillis() : 0, lastAwake);
    if (!isStarved() || !pings.isKnown() || micros < pings.distanceMicros()) {
      pings.onSample(micros, 1_000 * health.noiseMillis());
    }
    of(peer).latestPingMicros = micros;
  }

  /** A ping has had no answer for this time. */
  void onPingOpen(NodeId peer, long micros, Moment now) {
    var estimate = of(peer);
    estimate.latestPingMicros = Math.max(estimate.latestPingMicros, micros);
    estimate.quietOfPingMillis = Math.max(estimate.quietOfPingMillis, quietMillis(peer, now));
  }

  void onNoPingOpen(NodeId peer) {
    of(peer).quietOfPingMillis = 0;
  }

  /**
   * For how long the node has been silent, or how much its latest ping exceeds two round trips. A link that has become
   * long or congested delays each request, although its bytes arrive.
   */
  public long delayMillis(NodeId node, Moment now) {
    return Math.max(silentMillis(node, now),
        of(node).latestPingMicros / 1_000 - 2 * of(node).distanceMillis() - slackMillis());
  }

  /**
   * The round trip at this moment, by the latest ping or by the wait for a byte, without the slack. That wait counts
   * until the ping is answered, because other bytes may have left the peer before its link became long.
   */
  public long latestMillis(NodeId node, Moment now) {
    long quietMillis = Math.max(quietMillis(node, now), of(node).quietOfPingMillis);
    return Math.max(quietMillis, of(node).latestPingMicros / 1_000) - slackMillis();
  }

  /** The round-trip time of the network alone. It is 0 for this node, and before the first ping. */
  public long distanceMicros(NodeId node) {
    return of(node).pings.distanceMicros();
  }

  /** The greatest distance of these nodes. It has the ceiling of {@link #roundTripMillis}. */
  public long farthestMillis(List<NodeId> among) {
    long micros = 0;
    for (var node : among) {
      micros = Math.max(micros, distanceMicros(node));
    }
    return Math.min(RoundTrip.MAX_MILLIS, micros / 1_000);
  }

  /** The time within which the node answers a ping. It includes the variance and the slack, and has a ceiling. */
  public long roundTripMillis(NodeId node) {
    return of(node).roundTripMillis() + slackMillis();
  }

  /** For how long no byte has arrived while the node owes an answer, also one that is given up; else 0. */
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
    var estimate = of(node);
    long maxMillis = estimate.roundTripMillis() + speculateAfterMillis;
    long usualMillis = estimate.steps.isKnown() ? estimate.steps.timeoutMillis(SOONEST_MILLIS) : maxMillis;
    return Math.min(maxMillis, Math.max(estimate.distanceMillis() + SOONEST_MILLIS, usualMillis)) + slackMillis() / 2;
  }

  /** The part of {@link #quietMillis} that the round trip does not explain. */
  public long silentMillis(NodeId node, Moment now) {
    return Math.max(0, quietMillis(node, now) - roundTripMillis(node));
  }

  public boolean isSlow(NodeId node, Moment now) {
    var estimate = of(node);
    long millis = now.steadyMillis();
    return estimate.wasSlow(millis) || (estimate.unansweredMillis(awakeSince, millis) > 0 && isOverdue(estimate, now));
  }

  private boolean isOverdue(PeerEstimate estimate, Moment now) {
    long millis = now.steadyMillis() - estimate.transferMillis(Long.MAX_VALUE);
    return estimate.unansweredStepMillis(awakeSince, millis) > slowAfterMillis(estimate, false)
        || estimate.unansweredMillis(awakeSince, millis) > slowAfterMillis(estimate, true)
        || estimate.quietMillis(awakeSince, now.steadyMillis()) - estimate.roundTripMillis() > quarterTimeoutMillis
            + slackMillis();
  }

  /** The node has answered that it is catching up, or that its disk fails. */
  public void onCatchingUp(NodeId node, Moment now) {
    of(node).behindUntil = Math.max(of(node).behindUntil, now.steadyMillis() + CATCHING_UP_MILLIS);
  }

  public void onUp(NodeId node) {
    of(node).onBytes(lastAwake);
    of(node).behindUntil = Math.max(of(node).behindUntil, lastAwake + NEW_TIMEOUTS * timeoutMillis);
  }

  /** Whether the node is asked after the others although it is not slow. */
  public boolean isBehind(NodeId node, Moment now) {
    return now.steadyMillis() < of(node).behindUntil;
  }

  private long slowAfterMillis(PeerEstimate estimate, boolean mayWait) {
    long maxMillis = Math.max(1, quarterTimeoutMillis);
    long usualMillis = estimate.steps.timeoutMillis(0) - estimate.distanceMillis();
    return estimate.roundTripMillis() + slackMillis()
        + (mayWait ? maxMillis : Math.min(maxMillis, Math.max(speculateAfterMillis, 2 * usualMillis)));
  }

  private PeerEstimate of(NodeId node) {
    var estimate = nodes.find(node.value());
    if (estimate == null) {
      estimate = new PeerEstimate(1);
      nodes.put(node.value(), estimate);
    }
    return estimate;
  }
}
