package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PositionTable;
import dev.torc.cluster.data.ring.Seat;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A topology that no council chose, because a majority of it is lost for good. One surviving node makes it. The lost
 * nodes must be off. The surviving owners of each slot keep it, and the slots then move as usual.
 *
 * <p>
 * Half of the survivors may lack a write that another node still holds. Unless such a slot is in doubt, its lost owners
 * stay in its list until it has moved, as after the removal of a dead node.
 *
 * @param topology the new one
 * @param slotsInDoubt how many slots have lost the data of a majority of their owners, for some N, so that acknowledged
 *   writes may be gone
 */
public record ForcedTopology(Topology topology, int slotsInDoubt) {
  /** No epoch that the lost council may have chosen is as late. */
  private static final long AHEAD = 1_000;

  /**
   * What the cluster has lost.
   *
   * @param lost members that do not return
   * @param emptied members that have returned without their data
   * @param counts each N that keys may have; 0 for that of the cluster
   * @param isAccepted whether the operator gives up acknowledged writes. Otherwise no slot may be in doubt
   */
  public record Loss(List<NodeId> lost, List<NodeId> emptied, List<Integer> counts, boolean isAccepted) {
    Loss withLost(List<NodeId> more) {
      return new Loss(Stream.concat(lost.stream(), more.stream()).toList(), emptied, counts, isAccepted);
    }

    Loss withEmptied(List<NodeId> more) {
      return new Loss(lost, Stream.concat(emptied.stream(), more.stream()).toList(), counts, isAccepted);
    }

    private boolean hasMajorityOf(Holders owners) {
      return counts.stream().map(owners::first).anyMatch(
          nodes -> 2 * nodes.stream().filter(node -> lost.contains(node) || emptied.contains(node)).count() > nodes
              .size());
    }

    /**
     * Whether, for each N, the intact nodes of each earlier majority are a majority of the next owners. Half of them is
     * too few, because a new owner may copy from the other half.
     */
    private boolean keepsMajorities(Holders before, Holders next) {
      return counts.stream().filter(count -> !before.hasSameNodes(next, count)).allMatch(count -> {
        var earlier = before.first(count);
        var later = next.first(count);
        long gone = earlier.stream().filter(node -> !later.contains(node) || emptied.contains(node)).count();
        long withWrite = earlier.size() / 2 + 1 - gone;
        return 2 * withWrite > later.size();
      });
    }
  }

  /** @param seat of the node that makes the topology; it alone is the next council */
  public static ForcedTopology of(Topology present, Loss loss, Seat seat) {
    var lost = loss.lost();
    var members = present.members().stream()
        .map(member -> lost.contains(member.id()) ? new TopologyMember(member.place(), Standing.DEAD) : member)
        .toList();
    var next = present.withMembers(members);
    var target = next.target(PositionTable.EMPTY).holders();
    var owners = new TreeMap<Integer, Holders>();
    var moving = new TreeMap<Integer, Holders>();
    int inDoubt = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      var before = present.owners().of(slot);
      // The later nodes of the list have no records of the slot, so they must not count yet.
      var left = new Holders(before.first(0).stream().filter(node -> !lost.contains(node)).toList(), before.replicas());
      boolean isInDoubt = loss.hasMajorityOf(before);
      inDoubt += isInDoubt ? 1 : 0;
      if (isInDoubt || loss.keepsMajorities(before, left)) {
        owners.put(slot, left.isNone() ? newOwners(target.of(slot), seat) : left);
      }
      if (!present.moving().of(slot).isNone()) {
        moving.put(slot, Holders.NONE);
      }
    }
    var changed = new TreeSet<>(IntStream.range(0, Slot.COUNT).boxed().toList());
    var jumped = next.without(members, present.epoch() + AHEAD);
    return new ForcedTopology(jumped.withSlots(owners, moving, changed).withCouncil(List.of(seat)), inDoubt);
  }

  /** Each slot needs an owner, also if all survivors were to give their slots away. */
  private static Holders newOwners(Holders wanted, Seat seat) {
    return wanted.isNone() ? new Holders(List.of(seat.node()), wanted.replicas()) : wanted;
  }
}
