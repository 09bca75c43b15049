package dev.torc.cluster.repair.recovery;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * For each leaf of a slot range, the hash of records that this node's store has merged. If a leaf of another replica
 * has the same hash, that replica holds exactly these records, and need not send them.
 */
final class SlotSums {
  private final int firstLeaf;
  private final long[] leaves;

  SlotSums(SlotRange range) {
    firstLeaf = TreeNodes.leaf(range.from(), 0);
    leaves = new long[range.size() * TreeNodes.LEAVES];
  }

  /**
   * The hashes in this node's own tree.
   *
   * @param replicas N of the keys
   */
  static SlotSums held(SlotRange range, int replicas, Trees trees) {
    var held = new SlotSums(range);
    for (int first = 0; first < held.leaves.length; first += TreeNodes.FAN_OUT) {
      if (trees.hash(replicas, TreeNodes.parent(held.firstLeaf + first), SlotSet.ALL) != RecordHash.NONE) {
        for (int leaf = first; leaf < first + TreeNodes.FAN_OUT; leaf++) {
          held.leaves[leaf] = trees.hash(replicas, held.firstLeaf + leaf, SlotSet.ALL);
        }
      }
    }
    return held;
  }

  void add(Key key, StoredRecord record) {
    leaves[TreeNodes.leaf(key) - firstLeaf] ^= RecordHash.of(key, record);
  }

  /** @param parts whole leaves */
  void clear(ScanRanges parts) {
    for (int i = 0; i < parts.bounds().size(); i += 2) {
      Arrays.fill(leaves, index(parts.bounds().get(i)), index(parts.bounds().get(i + 1)), RecordHash.NONE);
    }
  }

  /** Whether there is no record in any of the slots. */
  boolean areNone() {
    return areNone(0, leaves.length);
  }

  /** The parents of the leaves. The answer for one that differs has the hashes of its leaves. */
  List<TreeStep.Shown> shown() {
    var shown = new ArrayList<TreeStep.Shown>();
    for (int first = 0; first < leaves.length; first += TreeNodes.FAN_OUT) {
      long sum = RecordHash.NONE;
      for (int leaf = first; leaf < first + TreeNodes.FAN_OUT; leaf++) {
        sum ^= leaves[leaf];
      }
      shown.add(new TreeStep.Shown(TreeNodes.parent(firstLeaf + first), sum));
    }
    return shown;
  }

  /** The leaves in which the other replica differs, counted from the first one. Without a comparison these are all. */
  BitSet differing(StoreAnswer answer) {
    var differing = new BitSet();
    if (!(answer instanceof TreeAnswer.Compared compared)) {
      differing.set(0, leaves.length);
      return differing;
    }
    for (var node : compared.nodes()) {
      for (int i = 0; i < node.children().size(); i++) {
        int leaf = TreeNodes.child(node.node(), i) - firstLeaf;
        if (leaf >= 0 && leaf < leaves.length && leaves[leaf] != node.children().get(i)) {
          differing.set(leaf);
        }
      }
    }
    return differing;
  }

  /** The places of these leaves. Parts with only empty leaves between them are joined. */
  static ScanRanges parts(BitSet differing, List<SlotSums> ofEachTree) {
    int firstLeaf = ofEachTree.getFirst().firstLeaf;
    var bounds = new ArrayList<ScanPoint>();
    int end = 0;
    for (int from = differing.nextSetBit(0); from >= 0; from = differing.nextSetBit(end)) {
      boolean joins = !bounds.isEmpty();
      for (var sums : ofEachTree) {
        joins &= sums.areNone(end, from);
      }
      if (joins) {
        bounds.removeLast();
      } else {
        bounds.add(TreeNodes.from(firstLeaf + from));
      }
      end = differing.nextClearBit(from);
      bounds.add(TreeNodes.to(firstLeaf + end - 1));
    }
    return new ScanRanges(bounds);
  }

  private boolean areNone(int from, int end) {
    for (int leaf = from; leaf < end; leaf++) {
      if (leaves[leaf] != RecordHash.NONE) {
        return false;
      }
    }
    return true;
  }

  private int index(ScanPoint point) {
    return TreeNodes.leaf(point.slot(), point.position()) - firstLeaf;
  }
}
