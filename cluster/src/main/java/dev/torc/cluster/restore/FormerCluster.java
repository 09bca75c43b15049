package dev.torc.cluster.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Topology;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * The replicas of each key when the copies were taken.
 *
 * @param topologies that the copied nodes followed; more than one if slots moved meanwhile
 * @param counts N of each key
 */
public record FormerCluster(List<Topology> topologies, ReplicaCounts counts) {
  public FormerCluster {
    topologies = List.copyOf(topologies);
  }

  /**
   * Whether the node was a replica of the key. Only then its acceptor state counts: a former replica may still have the
   * state of a value that was deleted since.
   */
  public boolean isReplica(NodeId node, Key key) {
    int count = counts.of(key);
    for (var topology : topologies) {
      if (topology.owners().of(key.slot()).first(count).contains(node)
          || topology.moving().of(key.slot()).first(count).contains(node)) {
        return true;
      }
    }
    return false;
  }

  /**
   * How many slots may lack writes that a quorum acknowledged. They do not if half of the replicas in each data centre
   * were copied, for every N in use.
   *
   * @param hasAll whether there is a copy of the node that has all writes to the slot that the node acknowledged
   */
  public int slotsInDoubt(BiPredicate<NodeId, Integer> hasAll) {
    int inDoubt = 0;
    var centers = topologies.stream().map(FormerCluster::centers).toList();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      boolean isWhole = true;
      for (int i = 0; isWhole && i < topologies.size(); i++) {
        isWhole = isWhole(slot, topologies.get(i).owners().of(slot), centers.get(i), hasAll);
      }
      inDoubt += isWhole ? 0 : 1;
    }
    return inDoubt;
  }

  private boolean isWhole(int slot, Holders owners, Map<NodeId, String> centers,
      BiPredicate<NodeId, Integer> hasAll) {
    for (int count : counts.inUse()) {
      var surplus = new TreeMap<String, Integer>();
      for (var node : owners.first(count)) {
        surplus.merge(centers.getOrDefault(node, ""), hasAll.test(node, slot) ? 1 : -1, Integer::sum);
      }
      if (surplus.values().stream().anyMatch(more -> more < 0)) {
        return false;
      }
    }
    return true;
  }

  private static Map<NodeId, String> centers(Topology topology) {
    var centers = new TreeMap<NodeId, String>();
    topology.members().forEach(member -> centers.put(member.id(), member.place().dataCenter()));
    return centers;
  }
}
