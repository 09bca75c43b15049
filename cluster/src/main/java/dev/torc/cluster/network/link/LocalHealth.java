package dev.torc.cluster.network.link;

import dev.torc.cluster.data.ring.NodeId;

/**
 * How late all answers reach this event loop, as in Lifeguard (Dadgar et al., 2018). If its own store answers as late
 * as its peers, the node lacks CPU time, and the peers are not at fault. Repeating their work would only add load.
 *
 * <p>
 * A delay counts if two answers of the own store have had it one after the other, and two peers. So a sick peer, a long
 * link, a slow disk or a single pause gives no slack.
 */
final class LocalHealth {
  /** The fixed waits allow for this delay. */
  private static final long USUAL_MILLIS = 50;
  /** A vote passes about so many queues of threads. */
  private static final int QUEUES = 4;
  /** A peak loses an eighth in this time. */
  private static final long FADE_MILLIS = 400;

  /** A peer stands for all if no other one has answered for so long. */
  private static final long ALONE_MILLIS = 1_000;
  private static final long LATELY_MILLIS = 30_000;

  /** The greatest recent delay, and the greatest one that an independent answer has confirmed. */
  private static final class Peak {
    private long millis;
    private long confirmedMillis;

    /** Returns whether the sample is the new peak. */
    private boolean takes(long sampleMillis, boolean isIndependent) {
      confirmedMillis = Math.max(confirmedMillis, isIndependent ? Math.min(sampleMillis, millis) : 0);
      millis = Math.max(millis, sampleMillis);
      return millis == sampleMillis;
    }

    private void fade() {
      millis = millis * 7 / 8;
      confirmedMillis = confirmedMillis * 7 / 8;
    }
  }

  private final long maxMillis;
  private final Peak own = new Peak();
  private final Peak peers = new Peak();
  private long ownPeakAtMillis = Long.MIN_VALUE;
  private long peerOfPeak;
  private long otherPeerAtMillis = Long.MIN_VALUE / 2;
  private long fadedAtMillis = Long.MIN_VALUE / 2;
  private long starvedAtMillis = Long.MIN_VALUE;

  /** The slack stays within half of the timeout, so that a request still outlasts a node that hangs. */
  LocalHealth(long timeoutMillis) {
    this.maxMillis = USUAL_MILLIS + timeoutMillis / 2 / QUEUES;
  }

  /** @param millis the time of a step beyond that of its bytes, or of a tick */
  void onOwnStep(long millis, long nowMillis) {
    if (own.takes(Math.min(millis, 2 * maxMillis), nowMillis - millis >= ownPeakAtMillis)) {
      ownPeakAtMillis = nowMillis;
    }
  }

  /** @param millis the time of a step or a ping, beyond its round trip and its bytes */
  void onPeerStep(NodeId peer, long millis, long nowMillis) {
    boolean isOther = peer.value() != peerOfPeak;
    otherPeerAtMillis = isOther ? nowMillis : otherPeerAtMillis;
    if (peers.takes(Math.min(millis, 2 * maxMillis), isOther || nowMillis - otherPeerAtMillis > ALONE_MILLIS)) {
      peerOfPeak = peer.value();
    }
  }

  void onTime(long steadyMillis) {
    if (steadyMillis - fadedAtMillis >= FADE_MILLIS) {
      fadedAtMillis = steadyMillis;
      starvedAtMillis = slackMillis() > 0 ? steadyMillis : starvedAtMillis;
      own.fade();
      peers.fade();
    }
  }

  /** Whether it has had a slack lately. On full cores, the slack comes and goes. */
  boolean wasStarved() {
    return slackMillis() > 0 || starvedAtMillis > fadedAtMillis - LATELY_MILLIS;
  }

  /** What a ping may wait for cores, at both of its ends. */
  long noiseMillis() {
    return 2 * own.confirmedMillis;
  }

  /** What each wait for a sign of life gets in addition. It is 0 on a node with enough CPU time. */
  long slackMillis() {
    long millis = Math.min(own.confirmedMillis, peers.confirmedMillis);
    return QUEUES * (Math.clamp(millis, USUAL_MILLIS, maxMillis) - USUAL_MILLIS);
  }
}
