package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * One tree of hashes, 8 MB. It holds the hashes of all leaves and of all slots, so that the upper nodes are quick to
 * compute.
 */
final class HashTree {
  private static final int LEAVES = TreeNodes.LEAVES;

  private final AtomicLongArray leaves = new AtomicLongArray(Slot.COUNT * LEAVES);
  private final AtomicLongArray slots = new AtomicLongArray(Slot.COUNT);

  /** Called by the slot's shard only. @param leaf counted from 0 */
  void change(int leaf, long difference) {
    leaves.setOpaque(leaf, leaves.getPlain(leaf) ^ difference);
    int slot = leaf / LEAVES;
    slots.setRelease(slot, slots.getPlain(slot) ^ difference);
  }

  /** @param leaf counted from 0 */
  long leaf(int leaf) {
    return leaves.getOpaque(leaf);
  }

  /** The first slot from this one on that has a key; -1 if there is none. */
  int nextSlot(int from) {
    for (int slot = from; slot < Slot.COUNT; slot++) {
      if (slots.getOpaque(slot) != 0) {
        return slot;
      }
    }
    return -1;
  }

  long hash(int node, SlotSet among) {
    int first = TreeNodes.firstLeaf(node);
    int count = TreeNodes.leaves(node);
    long hash = 0;
    if (count < LEAVES) {
      for (int leaf = first; leaf < first + count && among.contains(first / LEAVES); leaf++) {
        hash ^= leaves.getOpaque(leaf);
      }
      return hash;
    }
    for (int slot = first / LEAVES; slot < (first + count) / LEAVES; slot++) {
      hash ^= among.contains(slot) ? slots.getOpaque(slot) : 0;
    }
    return hash;
  }

  long hash(SlotRange range) {
    long hash = 0;
    for (int slot = range.from(); slot <= range.to(); slot++) {
      hash ^= slots.getAcquire(slot);
    }
    return hash;
  }

  void clear(int slot) {
    for (int leaf = slot * LEAVES; leaf < (slot + 1) * LEAVES; leaf++) {
      leaves.setOpaque(leaf, 0);
    }
    slots.setOpaque(slot, 0);
  }
}
