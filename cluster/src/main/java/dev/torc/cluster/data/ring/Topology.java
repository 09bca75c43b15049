package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.protocol.acl.UserTable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes of a cluster and what they hold, as one immutable value. Its number is the epoch.
 *
 * <p>
 * The members are the wanted state: {@link #target} computes from them which nodes are to hold a slot. The owners are
 * the actual state. The cluster moves a few slots at a time from the actual to the wanted state. So nodes that join,
 * leave, die and are replaced are one mechanism, and a change is cancelled by wanting the earlier state again.
 *
 * @param epoch 1 for the founders' topology
 * @param cluster a digest of the founders; a node ignores the topology of another cluster
 * @param members by id
 * @param terms the wanted N, and the pace of moves
 * @param owners the nodes that hold each slot
 * @param moving the next owners of the slots that are moving; none for all others
 * @param since when the owners or next owners of a slot last changed
 * @param council the members that choose the next epoch
 * @param users who may use the cluster
 */
public record Topology(long epoch, long cluster, List<TopologyMember> members, Terms terms, SlotTable owners,
    SlotTable moving, SlotEpochs since, List<Seat> council, ClusterUsers users) {
  public static final long FIRST_EPOCH = 1;
  private static final int FEW_MEMBERS = 3;
  private static final int MANY_MEMBERS = 5;

  /**
   * What operators set for the whole cluster.
   *
   * @param copies how many replicas each data centre is to have
   * @param maxBytesPerSecond how much each node may copy for moves; 0: as configured on each node
   */
  public record Terms(Copies copies, long maxBytesPerSecond) {
    public Terms {
      if (maxBytesPerSecond < 0) {
        throw new IllegalArgumentException(maxBytesPerSecond + " bytes/s");
      }
    }

    public int replicas() {
      return copies.total();
    }
  }

  public Topology {
    members = members.stream().sorted(Comparator.comparing(TopologyMember::id)).toList();
    council = List.copyOf(council);
    if (epoch < FIRST_EPOCH || members.isEmpty()) {
      throw new IllegalArgumentException(members.size() + " members in epoch " + epoch);
    }
  }

  /**
   * The first epoch of a cluster. It follows from the founders' ring alone, so each founder computes the same one, and
   * no record moves.
   */
  public static Topology first(Ring ring) {
    var members = ring.members().stream().map(place -> new TopologyMember(place, Standing.IN)).toList();
    var council = ring.members().stream().limit(seats(members.size())).map(place -> Seat.ofFounder(place.id()))
        .toList();
    return new Topology(FIRST_EPOCH, ring.digest(), members,
        new Terms(Copies.spread(ring.replicas()), 0), ring.holders(),
        SlotTable.EMPTY, SlotEpochs.all(FIRST_EPOCH), council, ClusterUsers.NONE);
  }

  public Optional<TopologyMember> member(NodeId id) {
    for (var member : members) {
      if (member.id().equals(id)) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  public boolean hasMember(NodeId id) {
    return member(id).isPresent();
  }

  /**
   * The ring of the members that are to hold slots. Its preference lists are the wanted owners.
   *
   * @param table the tokens of an earlier ring
   */
  public Ring target(PositionTable table) {
    return Ring.of(places(), terms.copies(), table);
  }

  /** The members that are to hold slots. */
  public List<RingMember> places() {
    return members.stream().filter(TopologyMember::isIn).map(TopologyMember::place).toList();
  }

  /** The first slot behind this one that may have other owners or next owners. */
  public int endOfRun(int slot) {
    return moving.endOfRun(slot, owners.endOfRun(slot, Slot.COUNT));
  }

  /** Whether N is this one for the keys of the slot whose policy has none. */
  boolean hasReplicas(int slot, int count) {
    return owners.of(slot).replicas() == count && (moving.of(slot).isNone() || moving.of(slot).replicas() == count);
  }

  /** The members that are to hold nothing. */
  List<NodeId> leaving() {
    return members.stream().filter(member -> !member.isIn()).map(TopologyMember::id).toList();
  }

  /** How many members choose the next epoch. Two would both be needed, so one is better. */
  public static int seats(int members) {
    return members >= MANY_MEMBERS ? MANY_MEMBERS : members >= FEW_MEMBERS ? FEW_MEMBERS : 1;
  }

  public boolean hasSeat(NodeId node) {
    return council.stream().anyMatch(seat -> seat.node().equals(node));
  }

  /** The next epoch with other members. No slot moves with it. */
  public Topology withMembers(List<TopologyMember> wanted) {
    return new Topology(epoch + 1, cluster, wanted, terms, owners, moving, since, council, users);
  }

  /** The next epoch with other terms. No slot moves with it. */
  public Topology withTerms(Terms wanted) {
    return new Topology(epoch + 1, cluster, members, wanted, owners, moving, since, council, users);
  }

  /** The next epoch with other users. */
  public Topology withUsers(UserTable wanted) {
    return new Topology(epoch + 1, cluster, members, terms, owners, moving, since, council,
        new ClusterUsers(wanted, epoch + 1, slotEpoch()));
  }

  /**
   * The epoch as which this one counts for all that depends on slots: steps, trees and reaping. Only an epoch that
   * changed nothing but the users counts as the one before it.
   */
  public long slotEpoch() {
    return users.epoch() == epoch ? users.countsAs() : epoch;
  }

  /**
   * The next epoch with other owners and next owners of some slots.
   *
   * @param changed the slots whose set of owners or next owners is another one. For the others only the order changes
   */
  public Topology withSlots(TreeMap<Integer, Holders> newOwners, TreeMap<Integer, Holders> newMoving,
      TreeSet<Integer> changed) {
    return new Topology(epoch + 1, cluster, members, terms, owners.with(newOwners), moving.with(newMoving),
        changed.isEmpty() ? since : since.with(changed, epoch + 1), council, users);
  }

  /** This topology in the given epoch, without the members that have gone. */
  public Topology without(List<TopologyMember> staying, long newEpoch) {
    return new Topology(newEpoch, cluster, staying, terms, owners, moving, since, council, users);
  }

  /** The same epoch with another council for the one after it. */
  public Topology withCouncil(List<Seat> seats) {
    return new Topology(epoch, cluster, members, terms, owners, moving, since, seats, users);
  }

  /** The number of slots that are moving. */
  public int slotsMoving() {
    int count = 0;
    for (int slot = moving.next(0); slot < Slot.COUNT; slot = moving.next(slot + 1)) {
      count++;
    }
    return count;
  }

  @Override
  public String toString() {
    return "epoch " + epoch + ", " + members.size() + " members, council "
        + council.stream().map(seat -> seat.node().toString()).toList();
  }
}
