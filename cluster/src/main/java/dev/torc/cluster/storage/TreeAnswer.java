package dev.torc.cluster.storage;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.TreeNodes;
import java.util.List;

/** The answers to a {@link TreeStep}. */
public sealed interface TreeAnswer extends StoreAnswer {

  /** The nodes that differ; empty if all are equal. */
  record Compared(List<Differing> nodes) implements TreeAnswer {}

  /**
   * @param children the hashes of the node's {@link TreeNodes#FAN_OUT} children in this replica's tree; empty for a
   *   leaf
   */
  record Differing(int node, List<Long> children) {
    public Differing {
      if (!TreeNodes.isNode(node) || children.size() != (TreeNodes.isLeaf(node) ? 0 : TreeNodes.FAN_OUT)) {
        throw new IllegalArgumentException("node " + node + " with " + children.size() + " children");
      }
    }
  }

  /** The keys of a leaf in order, and where the next page starts; {@link ScanPoint#END} after the last one. */
  record Digested(List<Digest> keys, ScanPoint next) implements TreeAnswer {}

  /** @param hash a {@link dev.torc.cluster.version.RecordHash} */
  record Digest(Key key, long hash) {}
}
