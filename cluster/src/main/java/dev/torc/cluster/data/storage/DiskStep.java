package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.SlotSet;

/**
 * A step on what a node stores of the disks of all members. It is answered with {@link StoreAnswer.Witnessed} when that
 * is on disk.
 */
public sealed interface DiskStep extends StoreStep {
  @Override
  default boolean isBackground() { return true; }

  /**
   * Raises the number of the node's disk, unless nothing was written since the last time. The answer has that disk. A
   * node in doubt refuses, because an older copy would pass the number that its peers know.
   *
   * @param isSynced whether each copy with the new number must have all writes so far
   */
  record Raise(boolean isSynced) implements DiskStep {}

  /** Stores the disks of other members. The answer has all that is known of these members. */
  record Witness(KnownDisks told) implements DiskStep {}

  /** Adds slots to those that the node's disk has acquired, and stores what its sources know. For its own store. */
  record Acquire(SlotSet slots, KnownDisks learned) implements DiskStep {}
}
