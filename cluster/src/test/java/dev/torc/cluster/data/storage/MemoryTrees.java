package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The trees of a store in memory: for each N the leaves that have a key. */
public final class MemoryTrees implements Trees {
  private final TreeMap<Integer, TreeMap<Integer, Long>> leaves = new TreeMap<>();
  private ReplicaCounts counts = ReplicaCounts.UNIFORM;
  private Predicate<StoreStep> isNoted = step -> true;
  private boolean complete = true;
  private boolean isRead;
  private long missed;

  /** Sets N for each key. {@link #rebuild} must follow. */
  public void partitionBy(ReplicaCounts newCounts) {
    counts = newCounts;
  }

  /** Acts as while a store on disk builds its trees. */
  public void setComplete(boolean isComplete) {
    complete = isComplete;
  }

  /** Whether the trees come from records that were read since the last loss. */
  public void setRead(boolean areRead) {
    isRead = areRead;
  }

  /** Simulates a store that does not update its trees for some steps. */
  public void noteOnly(Predicate<StoreStep> steps) {
    isNoted = steps;
  }

  StoreAnswer onMissed() {
    missed++;
    return new StoreAnswer.Confirmed(true);
  }

  @Override
  public long missed() {
    return missed;
  }

  void onChanged(Key key, StoreStep step, StoredRecord before, StoredRecord now) {
    if (before != now && isNoted.test(step)) {
      change(key, RecordHash.of(key, before) ^ RecordHash.of(key, now));
    }
  }

  /** Builds the trees from the records. */
  public void rebuild(Map<Key, StoredRecord> records) {
    leaves.clear();
    isRead = true;
    records.forEach((key, record) -> change(key, RecordHash.of(key, record)));
  }

  private void change(Key key, long difference) {
    if (difference == 0) {
      return;
    }
    int replicas = counts.of(key);
    var tree = leaves.computeIfAbsent(replicas, unknown -> new TreeMap<>());
    tree.merge(TreeNodes.leaf(key), difference, (a, b) -> (a ^ b) == 0 ? null : a ^ b);
    if (tree.isEmpty()) {
      leaves.remove(replicas);
    }
  }

  @Override
  public boolean isComplete() { return complete; }

  @Override
  public boolean isRead(int slot) {
    return complete && isRead;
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
  public int nextSlot(int replicas, int from) {
    var leaf = leaves.getOrDefault(replicas, new TreeMap<>()).ceilingKey(TreeNodes.leafNode(from * TreeNodes.LEAVES));
    return leaf == null ? -1 : TreeNodes.slot(leaf);
  }

  @Override
  public long hash(int replicas, int node, SlotSet among) {
    int first = TreeNodes.leafNode(TreeNodes.firstLeaf(node));
    long hash = 0;
    for (var leaf : leaves.getOrDefault(replicas, new TreeMap<>())
        .subMap(first, first + TreeNodes.leaves(node)).entrySet()) {
      hash ^= among.contains(TreeNodes.slot(leaf.getKey())) ? leaf.getValue() : 0;
    }
    return hash;
  }

  long hash(int replicas, SlotRange slots) {
    return leaves.getOrDefault(replicas, new TreeMap<>())
        .subMap(TreeNodes.leaf(slots.from(), 0), TreeNodes.leaf(slots.to() + 1, 0)).values().stream()
        .reduce(0L, (one, other) -> one ^ other);
  }

  @Override
  public String toString() {
    return leaves.toString();
  }

  StoreAnswer digested(TreeStep.Digests digests, TreeMap<Key, StoredRecord> records) {
    var refusal = TreeStep.refusal(digests.scope(), this);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    var keys = new ArrayList<TreeAnswer.Digest>();
    var end = digests.to();
    var start = new Key(Bytes.EMPTY, digests.from().slot(), digests.from().position(), 0);
    Key last = null;
    int looks = 0;
    for (var entry : records.tailMap(start, true).entrySet()) {
      var key = entry.getKey();
      var here = new ScanPoint(key.slot(), key.position());
      if (here.compareTo(end) >= 0) {
        break;
      }
      if (last != null && last.position() != key.position() && looks >= TreeStep.Digests.MAX_KEYS) {
        return new TreeAnswer.Digested(keys, here);
      }
      last = key;
      looks++;
      if (counts.of(key) == digests.scope().replicas()) {
        keys.add(new TreeAnswer.Digest(key, RecordHash.of(key, entry.getValue())));
      }
    }
    return new TreeAnswer.Digested(keys, ScanPoint.END);
  }
}
