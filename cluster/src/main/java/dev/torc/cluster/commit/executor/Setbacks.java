package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.key.Key;
import java.util.List;
import java.util.stream.Stream;

/** What has gone wrong for one request at its executor. Each further attempt is more careful for it. */
final class Setbacks {
  /** All keys of a pipeline's request. It starves if others keep writing one that it has not claimed. */
  static final int MAX_CONTESTED = 1_024;

  /** With which requests for other keys it shares a batch. */
  private enum Sharing {
    ANY,
    /** Only its own keys have failed a batch, or it has failed twice. So others cost it two attempts at most. */
    OWN_KEYS,
    /** A full disk may take its writes, and refuse those of the others. A limit for fetches holds for one request. */
    NONE
  }

  private int failures;
  private int slowFailures;
  private int differences;
  private Sharing sharing = Sharing.ANY;
  private boolean lackedVotes;
  private boolean awaitsRepair;
  private List<Key> contested = List.of();

  /** How many of its batches and fetches have failed. */
  int failures() {
    return failures;
  }

  /** How many of its batches may have failed for lack of time. */
  int slowFailures() {
    return slowFailures;
  }

  /** How often its keys have changed before the vote, or while they were read. */
  int differences() {
    return differences;
  }

  /** Whether a batch with it has failed for a reason of a voter, and not of a key. */
  boolean lackedVotes() {
    return lackedVotes;
  }

  /** Whether it waits for a long repair of replicas that differ. */
  boolean awaitsRepair() {
    return awaitsRepair;
  }

  /** The keys at which its runs were overtaken, the latest first. */
  List<Key> contested() {
    return contested;
  }

  boolean sharesBatch() {
    return failures == 0 || (failures == 1 && sharing == Sharing.ANY);
  }

  boolean runsAlone() {
    return sharing == Sharing.NONE;
  }

  /** @param isForOthers whether only the keys of other requests were in the way */
  void onBatchFailed(Votes votes, boolean isForOthers) {
    failures++;
    slowFailures += votes.wereSlow ? 1 : 0;
    lackedVotes |= votes.conflicts.isEmpty() && votes.done.isEmpty();
    if (!isForOthers) {
      shareLess();
    }
  }

  void onFetchFailed() {
    failures++;
    shareLess();
  }

  private void shareLess() {
    sharing = sharing == Sharing.ANY ? Sharing.OWN_KEYS : sharing;
  }

  void runAlone() {
    sharing = Sharing.NONE;
  }

  void onTorn() {
    differences++;
  }

  void onOvertaken(List<Key> lost) {
    contested = Stream.concat(lost.stream(), contested.stream()).distinct().limit(MAX_CONTESTED).toList();
  }

  /** The first attempts do not wait for the end of a long repair, because two other replicas may be equal already. */
  void onRepairing(boolean isLong) {
    differences++;
    awaitsRepair = isLong && failures > Executor.QUICK_FAILURES;
  }

  void onRepaired() {
    awaitsRepair = false;
  }
}
