package dev.torc.cluster.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.repair.migration.Decisions;
import java.util.function.Function;

/**
 * The records with which a restored cluster begins. They are those that the replicas would hold after a full repair.
 *
 * <p>
 * Tombstones stay, because a tombstone may say which elements or counts are deleted. The new cluster reaps them by the
 * usual rules. An element is left out only if no later write to its key may show it.
 */
public final class RestoredRecords {
  private final Decisions decisions;
  private final Function<Key, KeyCopies> find;
  /** The collection of the last element; null before the first. Elements of one collection are next to each other. */
  private Key collection;
  private StoredRecord root = StoredRecord.EMPTY;

  /** @param find reads what the copies hold of any key */
  public RestoredRecords(Decisions decisions, Function<Key, KeyCopies> find) {
    this.decisions = decisions;
    this.find = find;
  }

  /** {@link StoredRecord#EMPTY} if the new cluster gets no record of the key. */
  public StoredRecord of(Key key, KeyCopies copies) {
    var record = copies.settled(key, decisions);
    if (!key.isElement()) {
      return record;
    }
    if (collection == null || !key.isElementOf(collection)) {
      collection = key.collection();
      root = find.apply(collection).settled(collection, decisions);
    }
    // An element without a record of its key is of an unfinished write, or an earlier restore has lost its deletion.
    return root.isEmpty() || record.isDroppedBy(root) ? StoredRecord.EMPTY : record;
  }
}
