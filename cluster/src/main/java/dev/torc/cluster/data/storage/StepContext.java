package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;

/** What a step can ask the store that performs it. */
public interface StepContext extends Stamper {
  long FIRST_ERA = 1;

  /** They last as long as the process. */
  Loans loans();

  /**
   * The store drops a record with this version. If the slot's actor has written it, the slot gets a new actor. A later
   * dot of the old one would imply that its write has seen the dropped ones.
   */
  void retireActor(int slot, VersionVector dropped);

  /** A new actor, never 0 or that of the batches. The caller must store it, because the store does not. */
  long freshActor();

  /**
   * Counts, from {@link #FIRST_ERA}, how often this store may have lost acknowledged writes. It grows at each start
   * after which unsynced writes may be missing.
   */
  long era();

  Wholeness wholeness(int slot);

  /** Whether the slot may have lost synced writes. The doubt whether the database is an older copy does not count. */
  default boolean hasLostSynced(int slot) {
    return wholeness(slot).lacksPromises();
  }

  /**
   * Whether the databases of all nodes are being copied. They are not copied at the same moment, so meanwhile nothing
   * may disappear from one node that another node has, and the store removes no record and no hint. Otherwise a record
   * could move from a node that is copied late to one that was copied early, and would be in no copy.
   */
  default boolean keepsAll() {
    return false;
  }

  /** Whether the store has a record of any element of this key's collection, also of a deleted one. */
  boolean hasElements(Key key);

  /** Whether the key may have a write from format 1 or 2 that is not in its record yet. */
  default boolean isUnsettled(Key key) {
    return false;
  }

  /** Whether the store still has acceptors' states of format 1 or 2. They could bring a reaped key back. */
  default boolean hasFormerStates() {
    return false;
  }

  /** Whether this node is among the {@link dev.torc.cluster.data.ring.Ring#keepers} of the key. */
  default boolean isKeeper(Key key) {
    return true;
  }

  /**
   * Whether the store has held exactly these tombstones since it reported the watermark, and has dropped no value of an
   * element of the key since. False for a watermark from before a restart.
   */
  default boolean hasHeldSince(Key key, StoredRecord deleted, long watermark) {
    return false;
  }
}
