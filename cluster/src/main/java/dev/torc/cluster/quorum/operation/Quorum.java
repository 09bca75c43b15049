package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.function.Predicate;

/**
 * Counts the replicas that have succeeded, each one once. The verdict has three values, because "not yet" and "never"
 * need different reactions. The {@link QuorumRule} says which successes are enough.
 */
public final class Quorum {
  public enum Verdict {
    PENDING,
    REACHED,
    IMPOSSIBLE
  }

  private QuorumRule rule;
  private int size;
  private long succeeded;
  private long failed;
  private long lostSynced;

  /** The replicas that must be among the successes. */
  private long needed;

  /** The places at which only a fallback succeeds. */
  private long fallbacks;

  /** The replicas that no fallback waits for, although they may still succeed. */
  private long givenUp;

  /** @param size number of replicas, at most 64; each is known by its place in the preference list */
  public Quorum(int required, int size) {
    this(new QuorumRule.Threshold(first(size), required), size);
  }

  private Quorum(QuorumRule rule, int size) {
    if (size > Long.SIZE) {
      throw new IllegalArgumentException(size + " replicas");
    }
    this.rule = rule;
    this.size = size;
  }

  static long first(int places) {
    return places == Long.SIZE ? -1 : (1L << places) - 1;
  }

  /** The places of the items that pass the test, one bit each. */
  public static <T> long places(List<T> items, Predicate<T> test) {
    long places = 0;
    for (int i = 0; i < items.size(); i++) {
      places |= test.test(items.get(i)) ? 1L << i : 0;
    }
    return places;
  }

  /** @return a quorum whose places are those of the list */
  public static Quorum of(Level level, PreferenceList replicas, Ring ring) {
    return of(level, replicas.nodes(), replicas, ring);
  }

  /**
   * @param order all replicas in the order of the quorum's places
   * @param ring knows the data centres
   */
  public static Quorum of(Level level, List<NodeId> order, PreferenceList replicas, Ring ring) {
    return new Quorum(QuorumRule.of(level, order, replicas, ring), order.size());
  }

  /** The same requirement without any answer. */
  public Quorum again() {
    var again = new Quorum(rule, size);
    again.needed = needed;
    again.fallbacks = fallbacks;
    again.givenUp = ((givenUp | failed) & ~succeeded) | fallbacks;
    return again;
  }

  /** The level is reached only with this replica. */
  public void require(int replica) {
    needed |= 1L << replica;
  }

  /** Adds a place for a fallback. While the slot is moving, it does not count. */
  public void grow() {
    fallbacks |= 1L << size;
    givenUp |= 1L << size;
    rule = rule.withFallback(size);
    size++;
  }

  public void onSuccess(int replica) {
    succeeded |= 1L << replica;
    failed &= ~(1L << replica);
  }

  /** A fallback has succeeded in the place of this replica, and {@link #onReplica} may follow. */
  public void onFallback(int replica) {
    fallbacks |= hasSucceeded(replica) ? 0 : 1L << replica;
    givenUp |= failed & 1L << replica;
    onSuccess(replica);
  }

  /** The replica itself has succeeded, whether or not a fallback has done so in its place. */
  public void onReplica(int replica) {
    fallbacks &= ~(1L << replica);
    onSuccess(replica);
  }

  /** @param replicas their places, one bit each */
  public void onGivenUp(long replicas) {
    givenUp |= replicas;
  }

  /** How many replicas have failed or are given up; 0 if the others can reach the level. */
  public int lacking() {
    long lacking = (failed | givenUp) & ~succeeded & ~fallbacks;
    return isReachedBy(~lacking & ~fallbacks) ? 0 : Long.bitCount(lacking);
  }

  /** The replica may run on an empty disk, which its former disk may replace again. Its writes are then gone. */
  public void onLostSynced(int replica) {
    lostSynced |= 1L << replica;
  }

  public boolean hasLostSynced() {
    return lostSynced != 0;
  }

  /** Does not change an earlier success. */
  public void onFailure(int replica) {
    if (!hasSucceeded(replica)) {
      failed |= 1L << replica;
    }
  }

  /** Replaces an earlier success by a failure. */
  public void onWithdrawal(int replica) {
    succeeded &= ~(1L << replica);
    failed |= 1L << replica;
  }

  public boolean hasSucceeded(int replica) {
    return (succeeded & 1L << replica) != 0;
  }

  /** How many have succeeded. While the slot is moving, this is the smaller number of both sets. */
  public int successes() {
    return successes(size);
  }

  /** The same among the replicas at the first places. */
  public int successes(int places) {
    return among(succeeded & first(places));
  }

  /** How many of these are owners. While the slot is moving, this is the smaller number of both sets. */
  public int among(long replicas) {
    return Math.min(rule.owners().count(replicas), rule.next().count(replicas));
  }

  /** How many nodes have succeeded, whatever their roles. */
  public int nodes() {
    return Long.bitCount(succeeded);
  }

  /** How many owners must succeed. */
  public int required() {
    return rule.owners().required();
  }

  /** How many replicas to ask at first: all of them if they count in several sets. */
  public int first() {
    return rule instanceof QuorumRule.Threshold ? required() : size;
  }

  /** Whether the replicas at the first places are enough. */
  public boolean isWithin(int places) {
    return isReachedBy(first(places));
  }

  /** Whether the replica only owns the slot after the move. It may lack all records, and counts only there. */
  public boolean isOnlyNext(int replica) {
    return (rule.next().places() & ~rule.owners().places() & 1L << replica) != 0;
  }

  public Verdict verdict() {
    if (isReachedBy(counting())) {
      return Verdict.REACHED;
    }
    return isReachedBy(~failed) ? Verdict.PENDING : Verdict.IMPOSSIBLE;
  }

  /** A fallback may be empty. So it counts only when each replica has succeeded, has failed or is given up. */
  private long counting() {
    long own = succeeded & ~fallbacks;
    long awaited = first(size) & ~(own | failed | givenUp);
    return awaited == 0 ? succeeded : own;
  }

  /** Whether the successes of these replicas are enough. */
  public boolean isReachedAmong(long replicas) {
    return isReachedBy(succeeded & replicas);
  }

  /** @param replicas their places, one bit each */
  public boolean isReachedBy(long replicas) {
    return (replicas & needed) == needed && rule.isMetBy(replicas, lostSynced);
  }
}
