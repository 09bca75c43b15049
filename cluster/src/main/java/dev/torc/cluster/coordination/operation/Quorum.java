package dev.torc.cluster.coordination.operation;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.PreferenceList;
import dev.torc.cluster.ring.Ring;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Counts the replicas that have succeeded, each one once. The verdict has three values, because "not yet" and "never"
 * need different reactions.
 *
 * <p>
 * While a slot is moving, the level must be reached twice: among the owners, and among the next owners. A node that is
 * both counts in both. Otherwise a quorum of the one set could miss what a quorum of the other has acknowledged.
 *
 * <p>
 * A fallback may be empty. So it counts only when each replica has succeeded, has failed or is given up.
 */
public final class Quorum {
  public enum Verdict {
    PENDING,
    REACHED,
    IMPOSSIBLE
  }

  private final int required;
  private final int requiredNext;
  /** The places of the next owners; 0 if the slot is not moving. */
  private final long next;
  /** For a level that counts each data centre on its own: the requirement of each; empty for all others. */
  private final List<Part> parts;
  private long owners;
  private int size;
  private long succeeded;
  private long failed;
  /** The replicas that count towards the level, but not towards the majority that it promises. */
  private long lostSynced;

  /** The replicas that must be among the successes. */
  private long needed;

  /** The places at which only a fallback succeeds. */
  private long fallbacks;

  /** The replicas that no fallback waits for, although they may still succeed. */
  private long givenUp;

  /** @param places of the replicas of which so many must succeed */
  private record Part(long places, int required) {}

  /** @param size number of replicas, at most 64; each is known by its place in the preference list */
  public Quorum(int required, int size) {
    this(required, size, first(size), 0, 0, List.of());
  }

  private Quorum(int required, int size, long owners, int requiredNext, long next, List<Part> parts) {
    if (size > Long.SIZE) {
      throw new IllegalArgumentException(size + " replicas");
    }
    this.required = required;
    this.size = size;
    this.owners = owners;
    this.requiredNext = requiredNext;
    this.next = next;
    this.parts = parts;
  }

  private static long first(int places) {
    return places == Long.SIZE ? -1 : (1L << places) - 1;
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
    int required = level.required(replicas.owners());
    var parts = level == Level.EACH_QUORUM && ring.hasDataCenters()
        ? parts(level, order, replicas, ring)
        : List.<Part>of();
    if (!replicas.isMoving()) {
      return new Quorum(required, order.size(), first(order.size()), 0, 0, parts);
    }
    long owners = 0;
    long next = 0;
    for (int i = 0; i < order.size(); i++) {
      owners |= replicas.isOwner(order.get(i)) ? 1L << i : 0;
      next |= replicas.isNext(order.get(i)) ? 1L << i : 0;
    }
    return new Quorum(required, order.size(), owners, level.required(Long.bitCount(next)), next, parts);
  }

  private static List<Part> parts(Level level, List<NodeId> order, PreferenceList replicas, Ring ring) {
    var parts = new ArrayList<Part>();
    for (Predicate<NodeId> set : List.<Predicate<NodeId>>of(replicas::isOwner, replicas::isNext)) {
      for (var center : order.stream().filter(set).map(ring::dataCenter).distinct().toList()) {
        long places = 0;
        for (int i = 0; i < order.size(); i++) {
          places |= set.test(order.get(i)) && ring.dataCenter(order.get(i)).equals(center) ? 1L << i : 0;
        }
        parts.add(new Part(places, level.required(Long.bitCount(places))));
      }
    }
    return List.copyOf(parts);
  }

  /** The same requirement without any answer, for more places. */
  public Quorum again(int places) {
    var again = new Quorum(required, places, next == 0 ? first(places) : owners, requiredNext, next, parts);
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
    if (next == 0) {
      owners |= 1L << size;
    }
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
    int own = Long.bitCount(replicas & owners);
    return next == 0 ? own : Math.min(own, Long.bitCount(replicas & next));
  }

  /** How many nodes have succeeded, whatever their roles. */
  public int nodes() {
    return Long.bitCount(succeeded);
  }

  /** How many owners must succeed. */
  public int required() {
    return required;
  }

  /** How many replicas to ask at first: all of them if they count in several sets. */
  public int first() {
    return next == 0 && parts.isEmpty() ? required : size;
  }

  /** Whether the replicas at the first places are enough. */
  public boolean isWithin(int places) {
    return isReachedBy(first(places));
  }

  /** Whether the replica only owns the slot after the move. It may lack all records, and counts only there. */
  public boolean isOnlyNext(int replica) {
    return (next & ~owners & 1L << replica) != 0;
  }

  public Verdict verdict() {
    long own = succeeded & ~fallbacks;
    if (isReachedBy((first(size) & ~(own | failed | givenUp)) == 0 ? succeeded : own)) {
      return Verdict.REACHED;
    }
    return isReachedBy(~failed) ? Verdict.PENDING : Verdict.IMPOSSIBLE;
  }

  /** Whether the successes of these replicas are enough. */
  public boolean isReachedAmong(long replicas) {
    return isReachedBy(succeeded & replicas);
  }

  /** @param replicas their places, one bit each */
  public boolean isReachedBy(long replicas) {
    for (int i = 0; i < parts.size(); i++) {
      if (!isEnough(replicas, parts.get(i).places, parts.get(i).required)) {
        return false;
      }
    }
    return (replicas & needed) == needed && isEnough(replicas, owners, required)
        && (requiredNext == 0 || isEnough(replicas, next, requiredNext));
  }

  private boolean isEnough(long replicas, long places, int least) {
    return Long.bitCount(replicas & places) >= least && (lostSynced == 0 || keepsMajority(replicas, places, least));
  }

  private boolean keepsMajority(long replicas, long places, int least) {
    int majority = Long.bitCount(places) / 2 + 1;
    return least < majority || Long.bitCount(replicas & places & ~lostSynced) >= majority;
  }
}
