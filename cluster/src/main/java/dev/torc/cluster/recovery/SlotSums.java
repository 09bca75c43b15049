package dev.torc.cluster.recovery;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep;
import dev.torc.cluster.storage.slot.TreeNodes;
import dev.torc.cluster.storage.slot.Trees;
import dev.torc.cluster.version.RecordHash;
import dev.torc.cluster.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The hashes of some slots, as one replica sent their records, or as this node holds them. Each hash covers sixteen
 * leaves of the tree. If another replica's tree has the same hashes, it holds the same records and need not send them.
 */
final class SlotSums {
  /** By node of the tree; 0 if it has no record. */
  private final TreeMap<Integer, Long> sums = new TreeMap<>();

  SlotSums(List<SlotRange> ranges) {
    for (var range : ranges) {
      int last = TreeNodes.parent(TreeNodes.leafNode((range.to() + 1) * TreeNodes.LEAVES - 1));
      for (int node = node(range.from(), 0); node <= last; node++) {
        sums.put(node, RecordHash.NONE);
      }
    }
  }

  /**
   * The hashes of this node's own records.
   *
   * @param replicas N of the keys
   */
  static SlotSums held(SlotRange range, int replicas, Trees trees) {
    var held = new SlotSums(List.of(range));
    held.sums.replaceAll((node, none) -> trees.hash(replicas, node, SlotSet.ALL));
    return held;
  }

  private static int node(int slot, long position) {
    return TreeNodes.parent(TreeNodes.leaf(slot, position));
  }

  void add(Key key, StoredRecord record) {
    sums.computeIfPresent(node(key.slot(), key.position()), (node, sum) -> sum ^ RecordHash.of(key, record));
  }

  /** Whether there is no record in any of the slots. */
  boolean areNone() {
    return sums.values().stream().allMatch(sum -> sum == RecordHash.NONE);
  }

  List<TreeStep.Shown> shown() {
    return sums.entrySet().stream().map(sum -> new TreeStep.Shown(sum.getKey(), sum.getValue())).toList();
  }

  /** The slots in which the other replica differs. Neighbours are joined. */
  List<SlotRange> differing(List<TreeAnswer.Differing> nodes) {
    var ranges = new ArrayList<SlotRange>();
    nodes.stream().filter(it -> sums.containsKey(it.node()))
        .mapToInt(it -> TreeNodes.firstLeaf(it.node()) / TreeNodes.LEAVES).sorted().distinct().forEach(slot -> {
          boolean goesOn = !ranges.isEmpty() && ranges.getLast().to() + 1 == slot;
          int from = goesOn ? ranges.removeLast().from() : slot;
          ranges.add(new SlotRange(from, slot));
        });
    return ranges;
  }
}
