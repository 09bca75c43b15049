package dev.torc.cluster.quorum.write;

import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.network.message.Request;
import dev.torc.protocol.command.option.Level;
import java.util.Map;
import java.util.TreeMap;

/**
 * Proves by fingerprints which replicas hold a write whose elements are not known. If H of N replicas have held the
 * write, any N - H + 1 replicas include one of them. If so many have had the same fingerprint, each holds the write.
 * They need not have it at the same time, because the replicas of a busy key pass through the same states.
 *
 * <p>
 * Sets of replicas have one bit for each place in the preference list.
 */
final class HolderFingerprints {
  /** Between two intervals of the coordination. */
  private static final int MAX_ROUNDS = 8;
  /** A repair reads all elements. So a large collection must differ for so many intervals and answers. */
  private static final int MIN_DIFFERENCES = 4;

  private final Request.Confirm.Acknowledged write;
  private final int owners;
  /** The replicas that have had each fingerprint with the version of the write. */
  private final Map<Long, Long> equal = new TreeMap<>();
  private final int[] answers;
  private long withVersion;
  private long withoutVersion;
  /** The replicas that have had the version and no collection. They hold the write without a comparison. */
  private long replaced;
  /** The owners that hold all that they have acknowledged. */
  private long whole;
  private boolean isLarge;
  private boolean hasChanged;
  private int rounds;
  private int intervals;

  HolderFingerprints(Request.Confirm.Acknowledged write, PreferenceList replicas) {
    this.write = write;
    this.owners = replicas.owners();
    this.answers = new int[replicas.size()];
    this.whole = (1L << owners) - 1;
  }

  /** Returns the replicas that hold the write, by all answers so far. */
  long onSeen(int place, StoreAnswer.Seen seen, boolean isCatchingUp) {
    long replica = 1L << place;
    answers[place]++;
    whole &= isCatchingUp ? ~replica : -1;
    isLarge |= seen.summary().count() > Summary.FEW;
    if (seen.record().version().covers(write.version())) {
      long fingerprint = seen.summary().fingerprint(write.key(), seen.record());
      long before = equal.getOrDefault(fingerprint, 0L);
      hasChanged |= (before & replica) == 0;
      equal.put(fingerprint, before | replica);
      withVersion |= replica;
    } else {
      withoutVersion |= replica;
    }
    return equal.values().stream().filter(this::includesHolder).reduce(0L, (a, b) -> a | b);
  }

  /**
   * A replica that has lacked the version was no holder, so fewer others are enough. That holds only for the majority
   * that has voted: a further replica may have merged the last batch without an earlier one.
   */
  boolean includesHolder(long replicas) {
    int holders = Math.max(1, write.holders());
    int voters = Math.min(holders, Level.QUORUM.required(owners));
    return (replicas & withVersion & whole) != 0 && (Long.bitCount(replicas & whole) + holders > owners
        || Long.bitCount((replicas | withoutVersion) & whole) + voters > owners);
  }

  void onReplaced(int place) {
    replaced |= 1L << place;
  }

  long answered() {
    return withVersion | withoutVersion;
  }

  /** Whether the replicas are asked again at once, because the key is changing. */
  boolean beginsRound() {
    if (!hasChanged || rounds == MAX_ROUNDS || Long.bitCount(answered()) < 2) {
      return false;
    }
    hasChanged = false;
    rounds++;
    return true;
  }

  /** Returns the replicas that would hold the write after a repair among them; none if it is too early for that. */
  long onInterval() {
    rounds = 0;
    intervals++;
    long due = 0;
    for (int i = 0; i < answers.length; i++) {
      due |= Math.min(intervals, answers[i]) >= (isLarge ? MIN_DIFFERENCES : 1) ? 1L << i : 0;
    }
    if (includesHolder(due)) {
      return due;
    }
    return replaced != 0 && (due & withVersion) != 0 ? due | replaced : 0;
  }
}
