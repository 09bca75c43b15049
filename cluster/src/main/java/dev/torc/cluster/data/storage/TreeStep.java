package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.storage.slot.Wholeness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Asks another replica where its records differ. Reads committed data and changes nothing. */
public sealed interface TreeStep extends StoreStep {

  @Override
  default boolean isBackground() { return true; }
  Scope scope();

  /**
   * Which keys are compared: those with N replicas that both nodes hold.
   *
   * @param ring the digest of the ring; nodes with different rings do not hold the same keys
   * @param partition {@link Trees#partition()}, for the same reason
   * @param replicas N; 0 is the ring's
   */
  record Scope(NodeId asker, long ring, long partition, int replicas) {}

  /** Why the trees cannot be compared now; empty if they can. */
  static Optional<StoreAnswer> refusal(Scope scope, Trees trees) {
    if (scope.partition() != trees.partition()) {
      return Optional.of(new Failed(Cause.BUSY, "the nodes do not agree on the keys' N yet"));
    }
    return trees.isComplete()
        ? Optional.empty()
        : Optional.of(new Failed(Cause.COUNTING, "the trees are being built"));
  }

  /**
   * Sends nodes of one tree. The answer contains those that differ in the other.
   *
   * @param among the slots that both nodes hold; the coordinator that receives the step fills them in
   * @param nodes up to {@value #MAX_NODES}
   */
  record Compare(Scope scope, SlotSet among, List<Shown> nodes) implements TreeStep {
    public static final int MAX_NODES = 256;
    /** One step can show the {@linkplain TreeNodes#parts parts} of so many slots. */
    public static final int MAX_SLOTS = MAX_NODES / TreeNodes.parts(0).size();

    public Compare {
      if (nodes.size() > MAX_NODES) {
        throw new IllegalArgumentException(nodes.size() + " nodes, the limit is " + MAX_NODES);
      }
    }

    /** Whether each node belongs to one slot. Then both nodes need not agree on the slots that they share. */
    public boolean isWithinSlots() {
      return nodes.stream().allMatch(shown -> TreeNodes.isWithinSlot(shown.node()));
    }

    /**
     * The answer, marked as partial if one of its slots may have lost records. A node that gains some slots still
     * answers for its others.
     */
    public StoreAnswer marked(StoreAnswer answer, IntFunction<Wholeness> wholeness) {
      var slots = !nodes.isEmpty() && isWithinSlots()
          ? nodes.stream().mapToInt(shown -> TreeNodes.firstSlot(shown.node())).distinct()
          : IntStream.range(0, Slot.COUNT);
      return StoreAnswer.CatchingUp.ifAny(slots.mapToObj(wholeness).filter(Wholeness::hasForgotten), answer);
    }

    public Compare among(SlotSet slots) {
      return new Compare(scope, slots, nodes);
    }

    public StoreAnswer apply(Trees trees) {
      return refusal(scope, trees).orElseGet(() -> new TreeAnswer.Compared(differing(trees)));
    }

    private List<TreeAnswer.Differing> differing(Trees trees) {
      var differing = new ArrayList<TreeAnswer.Differing>();
      for (var shown : nodes) {
        if (trees.hash(scope.replicas(), shown.node(), among) != shown.hash()) {
          differing.add(new TreeAnswer.Differing(shown.node(), children(shown.node(), trees)));
        }
      }
      return differing;
    }

    private List<Long> children(int node, Trees trees) {
      var hashes = new ArrayList<Long>(TreeNodes.FAN_OUT);
      for (int i = 0; i < TreeNodes.FAN_OUT && !TreeNodes.isLeaf(node); i++) {
        hashes.add(trees.hash(scope.replicas(), TreeNodes.child(node, i), among));
      }
      return hashes;
    }
  }

  /** A node of the sender's tree. */
  record Shown(int node, long hash) {
    public Shown {
      if (!TreeNodes.isNode(node)) {
        throw new IllegalArgumentException(node + " is not a node of the tree");
      }
    }
  }

  /**
   * Lists the keys of a part of a leaf and the hashes of their records. A page may end early. Keys with the same
   * position are always on one page.
   *
   * @param from a place within the leaf
   * @param to the first place that is left out
   */
  record Digests(Scope scope, int leaf, ScanPoint from, ScanPoint to) implements TreeStep {
    /** A page ends after so many keys, or so many bytes of keys. */
    public static final int MAX_KEYS = 1_000;
    public static final int MAX_BYTES = 64 << 10;

    public Digests {
      if (!TreeNodes.isNode(leaf) || !TreeNodes.isLeaf(leaf) || from.compareTo(TreeNodes.from(leaf)) < 0
          || from.compareTo(to) >= 0 || to.compareTo(TreeNodes.to(leaf)) > 0) {
        throw new IllegalArgumentException(from + " to " + to + " is not in the leaf " + leaf);
      }
    }

    public Digests(Scope scope, int leaf, ScanPoint from) {
      this(scope, leaf, from, TreeNodes.to(leaf));
    }

    public static Digests of(Scope scope, int leaf) {
      return new Digests(scope, leaf, TreeNodes.from(leaf));
    }

    /** Another part of the same leaf. */
    public Digests between(ScanPoint first, ScanPoint end) {
      return new Digests(scope, leaf, first, end);
    }

    /** The first place that the answer leaves out. */
    public ScanPoint endOf(TreeAnswer.Digested page) {
      return page.next().compareTo(to) < 0 ? page.next() : to;
    }
  }

  /**
   * Compares the first page of a part of a leaf by its sum. The answer is {@link TreeAnswer.Divided}: one span if the
   * sum is equal, and otherwise up to {@link TreeNodes#FAN_OUT} with about as many keys each.
   */
  record Divide(Digests part, long sum) implements TreeStep {
    @Override
    public Scope scope() {
      return part.scope();
    }

    /** @param listed the store's answer to {@link #part} */
    public StoreAnswer apply(StoreAnswer listed) {
      if (!(listed instanceof TreeAnswer.Digested page)) {
        return listed;
      }
      var keys = page.keys();
      int each = TreeAnswer.Digest.sum(keys) == sum ? keys.size() : Math.ceilDiv(keys.size(), TreeNodes.FAN_OUT);
      var spans = new ArrayList<TreeAnswer.Span>();
      int first = 0;
      for (int i = each; i < keys.size(); i++) {
        if (i - first >= each && !keys.get(i).point().equals(keys.get(i - 1).point())) {
          spans.add(new TreeAnswer.Span(keys.get(i).point(), TreeAnswer.Digest.sum(keys.subList(first, i))));
          first = i;
        }
      }
      spans.add(new TreeAnswer.Span(part.endOf(page), TreeAnswer.Digest.sum(keys.subList(first, keys.size()))));
      return new TreeAnswer.Divided(spans);
    }
  }
}
