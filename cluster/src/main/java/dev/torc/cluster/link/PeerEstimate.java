package dev.torc.cluster.link;

import dev.torc.cluster.time.Probation;
import java.util.Arrays;

/**
 * The latency of one node: a histogram in which old answers fade, and how long the node has been silent while an answer
 * is open.
 *
 * <p>
 * Buckets grow with the latency, four for each doubling. So 64 buckets cover one millisecond to two minutes. After
 * {@link #WINDOW} answers all counts are halved. Nothing is allocated after the start.
 */
final class PeerEstimate {
  static final int LATE_VOTES = 4;
  static final int WINDOW = 512;
  /** With fewer answers there is no p99. */
  static final int ENOUGH = 32;
  private static final int BUCKETS = 64;
  private static final int LOOKED_AT_EVERY = 16;
  /** A single quick answer of a slow node may be chance. */
  private static final int QUICK_IN_A_ROW = 4;
  /** A node without requests cannot show that it is quick again. So after this time it is asked again. */
  private static final long FORGIVEN_AFTER_MILLIS = 10_000;

  private final int[] counts = new int[BUCKETS];
  private final int lateAnswers;
  private int answers;
  private int sinceLook;
  private long p99;
  private int steps;
  private int forwards;
  private long silentSince;
  private boolean slow;
  private long slowAt;
  private int quick;
  private int late;
  private long bytesAt = Long.MIN_VALUE / 2;
  final RoundTrip roundTrip = new RoundTrip();
  /** As an executor; null until it has failed a request. */
  Probation probation;
  /** When its ledger or one of its executors has last answered. */
  long orderedAnswerAt = Long.MIN_VALUE / 2;
  /** A late vote adds one, and a vote in time takes one away. */
  int lateVotes;

  /** @param lateAnswers after so many late answers without a series of quick ones between them, the node is slow */
  PeerEstimate(int lateAnswers) {
    this.lateAnswers = lateAnswers;
  }

  /** The 99th percentile; -1 before enough answers are known. */
  long p99Millis() {
    return answers < ENOUGH ? -1 : p99;
  }

  /** @param isForward whether the node coordinates a whole operation, which may take longer than a step of its store */
  void onAsked(boolean isForward, long now) {
    if (steps + forwards == 0) {
      silentSince = now;
    }
    steps += isForward ? 0 : 1;
    forwards += isForward ? 1 : 0;
  }

  /** @param millis how long the answer took */
  void onAnswer(boolean isForward, long millis, long slowAfterMillis, long now) {
    onNoLongerAwaited(isForward);
    silentSince = now;
    if (isForward) {
      return;
    }
    count(millis);
    if (millis > slowAfterMillis) {
      slow |= ++late >= lateAnswers;
      slowAt = now;
      quick = 0;
    } else if ((slow || late > 0) && ++quick >= QUICK_IN_A_ROW) {
      slow = false;
      late = 0;
    }
  }

  /** An answer whose latency is unknown, because this node was paused. */
  void onAnswer(boolean isForward, long now) {
    onNoLongerAwaited(isForward);
    silentSince = now;
  }

  /**
   * The answer is not expected any more.
   *
   * @param millis how long it was waited for
   */
  void onGivenUp(boolean isForward, long millis, long slowAfterMillis, long now) {
    onNoLongerAwaited(isForward);
    if (millis > slowAfterMillis) {
      slow = true;
      slowAt = now;
      quick = 0;
    }
  }

  /** @param since the end of this node's last pause; silence before it does not count */
  boolean isSlow(long since, long slowAfterMillis, long forwardsSlowAfterMillis, long now) {
    long silent = now - Math.max(silentSince, since);
    if (steps > 0 && silent > slowAfterMillis || forwards > 0 && silent > forwardsSlowAfterMillis) {
      return true;
    }
    slow &= now - slowAt < FORGIVEN_AFTER_MILLIS;
    return slow;
  }

  void onBytes(long now) {
    bytesAt = now;
  }

  /** 0 unless the node owes an answer. */
  long quietMillis(long since, long now) {
    return steps + forwards == 0 ? 0 : Math.max(0, now - Math.max(Math.max(silentSince, bytesAt), since));
  }

  private void onNoLongerAwaited(boolean isForward) {
    steps -= isForward ? 0 : 1;
    forwards -= isForward ? 1 : 0;
  }

  private void count(long millis) {
    counts[bucketOf(millis)]++;
    answers++;
    if (answers == WINDOW) {
      for (int i = 0; i < BUCKETS; i++) {
        counts[i] >>= 1;
      }
      answers = Arrays.stream(counts).sum();
    }
    if (++sinceLook >= LOOKED_AT_EVERY) {
      sinceLook = 0;
      look();
    }
  }

  private void look() {
    int above = answers / 100;
    int bucket = BUCKETS - 1;
    while (bucket > 0 && above >= counts[bucket]) {
      above -= counts[bucket--];
    }
    p99 = greatestOf(bucket);
  }

  static int bucketOf(long millis) {
    if (millis < 8) {
      return (int) Math.max(0, millis);
    }
    int doublings = 63 - Long.numberOfLeadingZeros(millis);
    return Math.min(BUCKETS - 1, (doublings - 1) * 4 + (int) (millis >> doublings - 2 & 3));
  }

  static long greatestOf(int bucket) {
    return bucket < 8 ? bucket : (bucket % 4 + 5L << bucket / 4 - 1) - 1;
  }
}
