package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.version.RecordHash;
import java.util.ArrayList;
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

  /** @param hash a {@link RecordHash} */
  record Digest(Key key, long hash) {
    public static long sum(List<Digest> digests) {
      return digests.stream().mapToLong(Digest::hash).reduce(RecordHash.NONE, (one, other) -> one ^ other);
    }

    public static List<Digest> between(List<Digest> digests, ScanPoint from, ScanPoint to) {
      return digests.stream().filter(it -> !from.isBehind(it.key) && to.isBehind(it.key)).toList();
    }

    ScanPoint point() {
      return ScanPoint.of(key);
    }
  }

  /** Neighbouring spans of a leaf. They may end before the part that was asked for. */
  record Divided(List<Span> spans) implements TreeAnswer {
    /** Whether there are spans, none is empty, and all are in this part. */
    public boolean isWithin(TreeStep.Digests part) {
      var from = part.from();
      for (var span : spans) {
        if (span.to.compareTo(from) <= 0) {
          return false;
        }
        from = span.to;
      }
      return !spans.isEmpty() && from.compareTo(part.to()) <= 0;
    }

    /** The first place behind the spans. */
    public ScanPoint end() {
      return spans.getLast().to;
    }

    /** The spans whose sums differ from those of the own keys. The first span begins at this point. */
    public ScanRanges differing(ScanPoint first, List<Digest> own) {
      var bounds = new ArrayList<ScanPoint>();
      var from = first;
      for (var span : spans) {
        boolean differs = span.sum != Digest.sum(Digest.between(own, from, span.to));
        if (differs != (bounds.size() % 2 == 1)) {
          bounds.add(from);
        }
        from = span.to;
      }
      if (bounds.size() % 2 == 1) {
        bounds.add(from);
      }
      return new ScanRanges(bounds);
    }
  }

  /** @param sum of the hashes of the records from the end of the span before up to {@code to} */
  record Span(ScanPoint to, long sum) {}
}
