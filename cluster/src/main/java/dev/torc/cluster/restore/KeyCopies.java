package dev.torc.cluster.restore;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.migration.Decisions;
import dev.torc.cluster.migration.FormerState;
import dev.torc.cluster.version.StoredRecord;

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

  /** @param held by a replica, or kept for one as a hint */
  public void add(StoredRecord held) {
    record = record.merge(held);
  }

  public void add(FormerState state) {
    if (FormerState.ORDER.compare(latest, state) < 0) {
      latest = state;
    }
  }

  /** The merged records and hints. */
  public StoredRecord record() {
    return record;
  }

  /** The record after all transactions. */
  StoredRecord settled(Key key, Decisions decisions) {
    return decisions.settle(key, record, latest);
  }

  public FormerState latest() {
    return latest;
  }
}
