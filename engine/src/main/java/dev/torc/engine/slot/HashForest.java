package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The hashes of all records on this node: one {@link HashTree} for each N that keys have, created with its first key.
 * Only a slot's shard writes the slot; any thread reads it. A slot that is not built yet is marked as such.
 */
public final class HashForest implements Trees {
  static final int TREES = Policy.MAX_REPLICAS + 1;
  private static final int UNKNOWN = 0;
  /** Loaded from a saved tree, or built from a slot that could not be read completely. */
  private static final int KNOWN = 1;
  /** Built from the disk since the database was opened, or the slot was empty then. */
  private static final int READ = 2;

  private final AtomicReferenceArray<HashTree> trees = new AtomicReferenceArray<>(TREES);
  private final AtomicIntegerArray built = new AtomicIntegerArray(Slot.COUNT);
  private final AtomicInteger slotsBuilt = new AtomicInteger();
  private final AtomicLong missed = new AtomicLong();
  private volatile ReplicaCounts counts = ReplicaCounts.UNIFORM;

  /**
   * Called by any thread when keys get another N. The trees are incomplete until every shard has built its slots again.
   */
  public synchronized void partitionBy(ReplicaCounts newCounts) {
    if (newCounts.digest() == counts.digest()) {
      return;
    }
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      markUnbuilt(slot);
    }
    counts = newCounts;
  }

  public ReplicaCounts counts() {
    return counts;
  }

  @Override
  public int replicasOf(Key key) {
    return counts.of(key);
  }

  @Override
  public long partition() {
    return counts.digest();
  }

  @Override
  public List<Integer> inUse() {
    return counts.inUse();
  }

  @Override
  public long missed() {
    return missed.get();
  }

  /** Called by any thread. */
  public void onMissed() {
    missed.incrementAndGet();
  }

  @Override
  public boolean isComplete() { return slotsBuilt.get() == Slot.COUNT; }

  @Override
  public long hash(int replicas, int node, SlotSet among) {
    var tree = replicas < TREES ? trees.get(replicas) : null;
    return tree == null ? 0 : tree.hash(node, among);
  }

  /** The hash of all records with this N in the slots. */
  public long hash(int replicas, SlotRange slots) {
    var tree = replicas < TREES ? trees.get(replicas) : null;
    return tree == null ? 0 : tree.hash(slots);
  }

  @Override
  public int nextSlot(int replicas, int from) {
    var tree = replicas < TREES ? trees.get(replicas) : null;
    return tree == null ? -1 : tree.nextSlot(from);
  }

  @Override
  public boolean isRead(int slot) {
    return built.get(slot) == READ;
  }

  public boolean isBuilt(int slot) {
    return built.getOpaque(slot) != UNKNOWN;
  }

  /** Empties the slot's trees, which must be built again. */
  public void clear(int slot) {
    markUnbuilt(slot);
    for (int replicas = 0; replicas < TREES; replicas++) {
      var tree = trees.get(replicas);
      if (tree != null) {
        tree.clear(slot);
      }
    }
  }

  /** @param isRead whether all records of the slot were just read from the disk. */
  public void onBuilt(int slot, boolean isRead) {
    mark(slot, isRead ? READ : KNOWN);
  }

  private void markUnbuilt(int slot) {
    mark(slot, UNKNOWN);
  }

  private void mark(int slot, int now) {
    int before = built.getAndSet(slot, now);
    slotsBuilt.addAndGet((now == UNKNOWN ? 0 : 1) - (before == UNKNOWN ? 0 : 1));
  }

  public void clear() {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      clear(slot);
    }
  }

  /** Marks all slots as built, after the saved trees were loaded or if the disk is empty. */
  void onAllBuilt(boolean isEmpty) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      onBuilt(slot, isEmpty);
    }
  }

  /** Null if no key has had this N. */
  HashTree find(int replicas) {
    return trees.get(replicas);
  }

  HashTree tree(int replicas) {
    var tree = trees.get(replicas);
    if (tree == null) {
      trees.compareAndSet(replicas, null, new HashTree());
      tree = trees.get(replicas);
    }
    return tree;
  }

  /** Called by the slot's shard only. */
  public void change(int replicas, int leaf, long difference) {
    tree(replicas).change(TreeNodes.firstLeaf(leaf), difference);
  }
}
