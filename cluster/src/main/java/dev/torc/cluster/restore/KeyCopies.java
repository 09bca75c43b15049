package dev.torc.cluster.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.repair.migration.Decisions;
import dev.torc.cluster.repair.migration.FormerState;

/**
 * All that the copies of several nodes hold of one key: records, hints, and the acceptors' states of format 1 or 2.
 *
 * <p>
 * Of these states the one of the latest round counts. It need not have been chosen when the copies were taken. Its
 * operation then had no answer yet, and either outcome is correct.
 */
public final class KeyCopies {
  private StoredRecord record = StoredRecord.EMPTY;
  private FormerState latest = FormerState.NONE;
  /** The writes of elements that any replayed state of the key has deleted. */
  private VersionVector deleted = VersionVector.EMPTY;
  private boolean hadElements;

  /** @param held by a replica, or kept for one as a hint */
  public void add(StoredRecord held) {
    record = record.merge(held);
  }

  public void add(FormerState state) {
    if (FormerState.ORDER.compare(latest, state) < 0) {
      latest = state;
    }
  }

  /**
   * Merges a logged change. The changes of a key follow all of its copies, in the order of their times.
   *
   * <p>
   * The logs lack what replicas do alone: they replace an expired value with a tombstone, and reap tombstones. A key
   * that is created again then knows nothing of its earlier life. So the replay ends expired values itself, which would
   * otherwise hide a later collection or add to a later count. And it remembers each deletion of elements, because the
   * later root supersedes the tombstone without its vector.
   *
   * @param change without elements ({@link Replay#split})
   */
  public void replay(Key key, StoredRecord change, long timeMillis) {
    if (!key.isElement()) {
      remember(record);
      remember(change);
      record = record.collapseExpiredStrings(timeMillis);
    }
    add(change);
  }

  private void remember(StoredRecord root) {
    if (!root.siblings().isEmpty()) {
      deleted = deleted.merge(root.deletedForGood());
      hadElements |= root.collectionType().isPresent();
    }
  }

  /** The merged records, hints and changes. */
  public StoredRecord record() {
    return hadElements ? record.deleting(deleted) : record;
  }

  /** The record after all transactions. */
  StoredRecord settled(Key key, Decisions decisions) {
    return decisions.settle(key, record(), latest);
  }

  public FormerState latest() {
    return latest;
  }
}
