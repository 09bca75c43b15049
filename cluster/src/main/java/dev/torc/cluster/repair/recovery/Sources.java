package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The other replicas of some slots, and when enough of them have sent what they hold.
 *
 * <p>
 * An acknowledged write is on a majority of the replicas. So a majority of the <em>others</em> holds every write that
 * this replica may have lost. A replica that is catching up may have lost the same write, so it does not count towards
 * that majority. If all others have answered, no further replica can hold more, and they are enough all the same.
 * Otherwise a cluster that lost its power as a whole would never come back. In each case the slot also needs its
 * {@link Proof}.
 *
 * <p>
 * Soon after the loss, a majority is not enough. An open request may still count an acknowledgement that this replica
 * gave before the loss. The second acknowledgement may come from a replica that had not taken the write when it
 * answered here. The write is also on the replica that coordinates it. So all others together hold it.
 *
 * <p>
 * A node that was declared dead never answers. Its share of the writes is lost, so nothing waits for it. It still
 * counts towards the size of a majority, because other replicas may hold what was acknowledged together with it.
 *
 * <p>
 * A replica that was only away has lost nothing. A write that a majority acknowledged without this replica is on at
 * least one of any (N - 1) / 2 others. So replicas that were off together do not wait for one that stays off.
 *
 * @param groups the other replicas, once for each N that keys of the slots may have
 * @param needed how many of each group must answer
 * @param proofs none if this node does not hold the slots
 */
record Sources(List<Group> groups, Needed needed, List<Proof> proofs) {
  /**
   * The other replicas of a key, or those in one data centre.
   *
   * @param withThis whether this node is an owner there, too
   * @param dead how many of them were declared dead
   */
  record Group(List<NodeId> others, boolean withThis, int dead) {
    private static Group of(List<NodeId> others, boolean withThis, Ring ring) {
      long dead = others.stream().filter(node -> Proof.isDead(node, ring)).count();
      return new Group(others, withThis, (int) dead);
    }

    private int half() {
      int own = withThis ? 1 : 0;
      return (others.size() + own + 1) / 2 - own;
    }
  }

  enum Needed {
    /**
     * For a node that is to own the slots: the smallest number that shares a node with every majority of the owners. An
     * owner that stays is one of them itself.
     */
    HALF_OF_OWNERS,
    /** Needed soon after a loss. */
    ALL,
    MAJORITY,
    /** Enough that every majority without this replica has one of them. */
    ONE_OF_EACH_MAJORITY
  }

  /** The sources of a slot. There is no group if this node does not hold the slot. */
  static Sources of(int slot, Ring ring, NodeId self, List<Integer> replicas, Needed needed) {
    var groups = new ArrayList<Group>();
    for (int n : replicas) {
      var list = ring.preferenceList(slot, n);
      if (list.contains(self)) {
        var others = list.owned().nodes().stream().filter(node -> !node.equals(self)).sorted().toList();
        groups.add(Group.of(others, list.isOwner(self), ring));
        if (ring.hasDataCenters()) {
          centers(ring, self, needed).forEach(center -> groups.add(Group.of(
              others.stream().filter(node -> ring.dataCenter(node).equals(center)).toList(),
              list.isOwner(self) && ring.dataCenter(self).equals(center), ring)));
        }
      }
    }
    var held = replicas.stream().filter(n -> ring.preferenceList(slot, n).contains(self)).toList();
    return new Sources(groups.stream().distinct().toList(), needed, Proof.of(slot, ring, held));
  }

  /**
   * The data centres whose replicas must answer on their own. A write at a local level is on a majority of one data
   * centre. A new owner needs these writes of each data centre, another one only those of its own.
   */
  private static List<String> centers(Ring ring, NodeId self, Needed needed) {
    return needed == Needed.HALF_OF_OWNERS
        ? ring.members().stream().map(RingMember::dataCenter).distinct()
            .filter(center -> ring.topology().stream().noneMatch(it -> it.terms().copies().isLost(center))).toList()
        : List.of(ring.dataCenter(self));
  }

  /** All other replicas, each once. */
  List<NodeId> all() {
    var all = new TreeSet<NodeId>();
    groups.forEach(group -> all.addAll(group.others));
    return List.copyOf(all);
  }

  /** @param isCatchingUp whether a replica is catching up itself, so that its answer may lack writes */
  boolean areEnough(Predicate<NodeId> hasAnswered, Predicate<NodeId> isCatchingUp) {
    for (var group : groups) {
      long answered = group.others.stream().filter(hasAnswered).count();
      long whole = group.others.stream().filter(hasAnswered).filter(isCatchingUp.negate()).count();
      if (answered < group.others.size() - group.dead && whole < least(group)) {
        return false;
      }
    }
    return true;
  }

  private int least(Group group) {
    int others = group.others.size();
    return switch (needed) {
      case ALL -> others + 1;
      case MAJORITY -> others / 2 + 1;
      case ONE_OF_EACH_MAJORITY -> others / 2;
      case HALF_OF_OWNERS -> group.half();
    };
  }
}
