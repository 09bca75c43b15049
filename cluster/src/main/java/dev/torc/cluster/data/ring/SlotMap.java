package dev.torc.cluster.data.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The slot map that cluster clients receive: one node for each slot. A client connects only to that node, so the node
 * must be able to answer. Any node can coordinate a request, and the map never changes which nodes hold a slot.
 *
 * <p>
 * A slot is announced at its first replica that is up, in the data centre of the answering node if there is one. If no
 * replica is up, the next node on the ring that is up is announced. If no node is up at all, the first replica stays.
 *
 * <p>
 * A node that reaches only a minority of the members cannot tell whether they are down or whether it is cut off itself.
 * It treats a suspected node as up, so that its clients keep the nodes that they may still reach.
 *
 * @param entries ascending; they cover every slot once, in as few ranges as possible, each with one node. Empty on an
 *   empty ring
 */
public record SlotMap(List<Entry> entries) {

  public record Entry(SlotRange range, NodeId node) {}

  public SlotMap {
    entries = List.copyOf(entries);
  }

  /**
   * @param center the data centre whose replicas are preferred
   * @param up members that no node suspects, with this node
   * @param suspected members that may be down; all others are down
   */
  public static SlotMap of(Ring ring, String center, List<NodeId> up, List<NodeId> suspected) {
    var serving = new TreeSet<>(up);
    if (2 * ring.members().stream().filter(member -> serving.contains(member.id())).count() < ring.members().size()) {
      serving.addAll(suspected);
    }
    var near = new TreeSet<>(serving);
    near.removeIf(node -> !ring.dataCenter(node).equals(center));
    var entries = new ArrayList<Entry>();
    for (var range : ring.ranges()) {
      var node = announced(ring, range.from(), near, serving);
      if (!entries.isEmpty() && entries.getLast().node().equals(node)) {
        range = new SlotRange(entries.removeLast().range().from(), range.to());
      }
      entries.add(new Entry(range, node));
    }
    return new SlotMap(entries);
  }

  private static NodeId announced(Ring ring, int slot, TreeSet<NodeId> near, TreeSet<NodeId> serving) {
    var replicas = ring.preferenceList(slot).nodes();
    for (var preferred : List.of(near, serving)) {
      for (var replica : replicas) {
        if (preferred.contains(replica)) {
          return replica;
        }
      }
    }
    return ring.fallbacks(slot).stream().filter(serving::contains).findFirst().orElseGet(() -> ring.firstReplica(slot));
  }

  /** The slots that are announced at the node, ascending. Neighbours are joined. */
  public List<SlotRange> ranges(NodeId node) {
    return entries.stream().filter(entry -> entry.node().equals(node)).map(Entry::range).toList();
  }

  /** For each node, the slots that are announced there although it is not their first replica in its centre. */
  public Map<NodeId, List<SlotRange>> standIns(Ring ring) {
    var standIns = new TreeMap<NodeId, List<SlotRange>>();
    for (var range : ring.ranges()) {
      var node = node(range.from());
      var usual = ring.preferenceList(range.from()).nodes().stream()
          .filter(replica -> ring.dataCenter(replica).equals(ring.dataCenter(node))).findFirst();
      if (usual.filter(node::equals).isEmpty()) {
        range.appendTo(standIns.computeIfAbsent(node, any -> new ArrayList<>()));
      }
    }
    return standIns;
  }

  /** The map must not be empty. */
  public NodeId node(int slot) {
    int low = 0;
    int high = entries.size() - 1;
    while (low < high) {
      int middle = low + high + 1 >>> 1;
      if (entries.get(middle).range().from() <= slot) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return entries.get(low).node();
  }
}
