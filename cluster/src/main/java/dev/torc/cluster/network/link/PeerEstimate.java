package dev.torc.cluster.network.link;

import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.data.time.Probation;

/**
 * What is measured of one node: the times of its pings and of its steps, the answers that it owes, and when its bytes
 * last came. All times are steady. Nothing is allocated after the start.
 */
final class PeerEstimate {
  static final int LATE_VOTES = 4;
  /** Answers come in bursts with equal times. So only the longest of this many is a sample. */
  static final int STEPS_PER_SAMPLE = 16;
  /** A ping that is later than twice the distance and this time has met a pause of the peer, and not the network. */
  static final long MAX_JITTER_MILLIS = 100;

  /** A single quick answer of a slow node may be chance. */
  private static final int QUICK_IN_A_ROW = 4;
  /** A node without requests cannot show that it is quick again. So after this time it is asked again. */
  private static final long MAX_SLOW_MILLIS = 10_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  final RoundTrip pings = new RoundTrip();
  /** From a step to its answer, with the time of the node's store. */
  final RoundTrip steps = new RoundTrip();
  /** As an executor; null until it has failed a request. */
  Probation probation;
  /** The time of the last ping, or the age of the open one if that is longer. */
  long latestPingMicros;
  /** The longest wait for a byte while the present ping is open. */
  long quietOfPingMillis;
  /** Of its answers that have not arrived whole. */
  long receivingBytes;
  /** When its ledger or one of its executors has last answered. */
  long orderedAnswerAt = NEVER;
  /** A late vote adds one, and a vote in time takes one away. */
  int lateVotes;
  /** Until then it is asked after the others, because it is catching up or has just come up. */
  long behindUntil = NEVER;

  private int unsampled;
  private long longestMillis;

  private int openSteps;
  /** Requests that may wait for other nodes. */
  private int openWaits;
  /** Since when it owes an answer and has sent none, and the same for a step. */
  private long owingSince;
  private long owingStepSince;
  private long bytesAt = NEVER;
  /** Since when it has sent no byte for requests that are given up; {@link Long#MAX_VALUE} if there are none. */
  private long unheardSince = Long.MAX_VALUE;

  /** The large values that are on their way to the node. */
  private long openBytes;
  private long transferredBytes;
  private long transferredAt = NEVER;

  private final int lateAnswers;
  private int late;
  private int quick;
  private long slowUntil = NEVER;

  /** @param lateAnswers after so many late answers without a series of quick ones between them, the node is slow */
  PeerEstimate(int lateAnswers) {
    this.lateAnswers = lateAnswers;
  }

  long distanceMillis() {
    return pings.distanceMillis();
  }

  long roundTripMillis() {
    return Math.min(pings.timeoutMillis(0), 2 * distanceMillis() + MAX_JITTER_MILLIS);
  }

  // What it owes.

  void onAsked(boolean mayWait, long now) {
    owingSince = openSteps + openWaits == 0 ? now : owingSince;
    owingStepSince = openSteps == 0 ? now : owingStepSince;
    openSteps += mayWait ? 0 : 1;
    openWaits += mayWait ? 1 : 0;
  }

  void onAnswer(boolean mayWait, long now) {
    onEnded(mayWait);
    owingSince = now;
    owingStepSince = now;
    unheardSince = Long.MAX_VALUE;
  }

  /** @param isPinged whether a ping ends its silence. Only then does the silence outlast the request */
  void onGivenUp(boolean mayWait, boolean isPinged) {
    onEnded(mayWait);
    unheardSince = isPinged ? Math.min(unheardSince, Math.max(owingSince, bytesAt)) : unheardSince;
  }

  private void onEnded(boolean mayWait) {
    openSteps -= mayWait ? 0 : 1;
    openWaits -= mayWait ? 1 : 0;
  }

  void onBytes(long now) {
    bytesAt = now;
    unheardSince = Long.MAX_VALUE;
  }

  /** @param since the end of this node's last pause; the time before it does not count */
  long unansweredMillis(long since, long now) {
    return openSteps + openWaits == 0 ? 0 : Math.max(0, now - Math.max(owingSince, since));
  }

  long unansweredStepMillis(long since, long now) {
    return openSteps == 0 ? 0 : unansweredMillis(Math.max(since, owingStepSince), now);
  }

  long quietMillis(long since, long now) {
    return unheardSince == Long.MAX_VALUE
        ? unansweredMillis(Math.max(since, bytesAt), now)
        : Math.max(0, now - Math.max(unheardSince, since));
  }

  // Large values.

  void onSending(long bytes) {
    openBytes += bytes;
  }

  void onTransferred(long sentBytes, long receivedBytes, long now) {
    openBytes -= sentBytes;
    transferredBytes = sentBytes + receivedBytes;
    transferredAt = now;
  }

  /** The time of the large values that a request has shared the link with. */
  long transferMillis(long askedAt) {
    return ByteTime.millis(openBytes + receivingBytes + (askedAt <= transferredAt ? transferredBytes : 0));
  }

  // Whether it is slow.

  void onStepTime(long millis) {
    longestMillis = Math.max(longestMillis, millis);
    if (++unsampled == STEPS_PER_SAMPLE) {
      steps.onSample(1_000 * longestMillis, 0);
      unsampled = 0;
      longestMillis = 0;
    }
  }

  void onLate(long now) {
    quick = 0;
    if (++late >= lateAnswers) {
      onSlow(now);
    }
  }

  void onSlow(long now) {
    quick = 0;
    slowUntil = now + MAX_SLOW_MILLIS;
  }

  void onQuick(long now) {
    if ((late > 0 || wasSlow(now)) && ++quick >= QUICK_IN_A_ROW) {
      slowUntil = NEVER;
      late = 0;
    }
  }

  boolean wasSlow(long now) {
    return now < slowUntil;
  }
}
