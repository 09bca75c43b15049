package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotTable;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How many slots each member holds, and how many it is to hold.
 *
 * @param parts by id of the member
 * @param slotsLeft of how many slots the owners are not the wanted ones, for some N
 */
public record Balance(List<Part> parts, int slotsLeft) {
  public static final Balance NONE = new Balance(List.of(), 0);

  /** @param coming how many slots it is to hold and does not hold yet */
  public record Part(TopologyMember member, int held, int coming) {}

  public Balance {
    parts = List.copyOf(parts);
  }

  /**
   * @param target computes the wanted owners
   * @param counts each N that keys may have; 0 for that of the cluster
   */
  public static Balance of(Topology topology, Target target, List<Integer> counts) {
    return of(topology, target.of(topology), counts);
  }

  private static Balance of(Topology topology, SlotTable target, List<Integer> counts) {
    var held = new TreeMap<NodeId, Integer>();
    var coming = new TreeMap<NodeId, Integer>();
    int left = 0;
    for (int slot = 0, next; slot < Slot.COUNT; slot = next) {
      next = target.endOfRun(slot, topology.owners().endOfRun(slot, Slot.COUNT));
      int slots = next - slot;
      var owners = topology.owners().of(slot);
      var wanted = target.of(slot);
      boolean isSettled = counts.stream().allMatch(count -> owners.hasSameNodes(wanted, count));
      for (var node : owners.first(0)) {
        held.merge(node, slots, Integer::sum);
      }
      for (var node : wanted.first(0)) {
        if (!owners.first(0).contains(node)) {
          coming.merge(node, slots, Integer::sum);
        }
      }
      left += isSettled ? 0 : slots;
    }
    var parts = new ArrayList<Part>();
    topology.members().forEach(member -> parts.add(
        new Part(member, held.getOrDefault(member.id(), 0), coming.getOrDefault(member.id(), 0))));
    return new Balance(parts, left);
  }

  public Optional<Part> of(NodeId node) {
    return parts.stream().filter(part -> part.member().id().equals(node)).findFirst();
  }
}
