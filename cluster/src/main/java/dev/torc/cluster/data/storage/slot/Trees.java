package dev.torc.cluster.data.storage.slot;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotSet;
import java.util.List;

/**
 * Hashes of all records of a store. For each N that keys have, there is a {@link TreeNodes tree} with the XOR of their
 * {@link dev.torc.cluster.data.version.RecordHash hashes}. Replicas with the same records have the same tree. Where two
 * trees differ, the way down leads to the keys that differ.
 *
 * <p>
 * Any thread may read it while the store's own threads write. An answered write is always in it. Two things are
 * <b>not</b> guaranteed. The hashes may be from different moments: a write may be in a node and not yet in the node
 * below. So a difference must be looked at twice. And the trees may not be there at all ({@link #isComplete()}).
 */
public interface Trees {
  /** False while the trees are being built from the records. Then the hashes have no meaning. */
  boolean isComplete();

  /**
   * Whether the hashes of the slot come only from records that were read or written since the disk was opened.
   * Otherwise they may contain records that the disk has lost, and do not show that loss.
   */
  boolean isRead(int slot);

  /** A digest of which keys have which N. Trees can be compared only if it is equal. */
  long partition();

  /** Every N that has a tree, ascending; 0 is the ring's. */
  List<Integer> inUse();

  /** N of the tree that has this key. */
  int replicasOf(Key key);

  /**
   * How many times other nodes reported that this node missed hints
   * ({@link dev.torc.cluster.data.storage.HintStep.ReportMissed}).
   */
  long missed();

  /** The first slot from this one on that has keys with this N; -1 if there is none. */
  int nextSlot(int replicas, int from);

  /** The hash of a node of the tree; 0 if there is no key. */
  long hash(int replicas, int node, SlotSet among);
}
