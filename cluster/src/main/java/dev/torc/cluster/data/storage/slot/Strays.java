package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;

/**
 * Finds the slots of which a node holds records although it does not own them any more. The keys with each N have
 * owners of their own.
 */
public final class Strays {
  private Strays() {}

  /** How many there are, over every N; 1 if it is not known yet. */
  public static int count(Ring ring, NodeId self, Trees trees) {
    if (ring.epoch() == Topology.FIRST_EPOCH) {
      return 0;
    }
    int strays = trees.isComplete() ? 0 : 1;
    for (int replicas : trees.inUse()) {
      for (int slot = next(0, replicas, ring, self, trees); slot >= 0; slot = next(slot + 1, replicas, ring, self,
          trees)) {
        strays++;
      }
    }
    return strays;
  }

  /**
   * The first one from this slot on; -1 if there is none.
   *
   * @param replicas N of the keys; 0 is the ring's
   */
  public static int next(int from, int replicas, Ring ring, NodeId self, Trees trees) {
    int slot = from < Slot.COUNT ? trees.nextSlot(replicas, from) : -1;
    while (slot >= 0 && ring.preferenceList(slot, replicas).contains(self)) {
      slot = slot + 1 < Slot.COUNT ? trees.nextSlot(replicas, slot + 1) : -1;
    }
    return slot;
  }
}
