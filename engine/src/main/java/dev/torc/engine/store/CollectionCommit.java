package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.Leftovers;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.Visit;
import dev.torc.engine.store.WorkingSet.Entry;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The part of a commit that concerns collections: their counts and indexes, and the elements that a deletion of the
 * whole key has removed.
 *
 * <p>
 * Such elements are dropped without a tombstone ({@link StoredRecord#isDroppedBy}). Those of a small collection go in
 * the commit of the deletion, so the trees of the replicas stay equal. So do a few trimmed entries of a stream. All
 * others are left to a {@link Visit}.
 */
final class CollectionCommit {
  private final CollectionCounts counts;
  private final ExpiryIndex expiry;
  private final StepContext context;
  private final StoreMeters meters;

  CollectionCommit(CollectionCounts counts, ExpiryIndex expiry, StepContext context, StoreMeters meters) {
    this.meters = meters;
    this.counts = counts;
    this.expiry = expiry;
    this.context = context;
  }

  /** Adds dropped elements to the records, and all that is derived from elements to the batch. */
  void write(Tables tables, WriteBatch batch, WorkingSet<Key, StoredRecord> records, long stamp)
      throws RocksDBException {
    var all = records.all();
    for (int i = 0, gathered = counts.isStored() ? all.size() : 0; i < gathered; i++) {
      if (all.get(i).isChanged() && !all.get(i).id.isElement()) {
        onRoot(all.get(i), tables, records);
      }
    }
    Entry<Key, StoredRecord> root = null;
    Entry<Key, StoredRecord> stamped = null;
    var deleted = VersionVector.EMPTY;
    for (int i = 0; i < all.size(); i++) {
      var element = all.get(i);
      if (!element.isChanged() || !element.id.isElement()) {
        continue;
      }
      if (root == null || !element.id.isElementOf(root.id)) {
        root = read(element.id.collection(), tables, records);
        deleted = root.now.deleted(0);
      }
      if (!element.now.isEmpty() || ReapStep.isDeleted(element.before)) {
        counts.onRecent(element.id, context.now().steadyMillis());
      }
      // A copy of the dropped value may be on its way. So the root's tombstone must stay as long as a new one.
      if (root != stamped && !root.isChanged() && element.now.isEmpty() && !ReapStep.isDeleted(element.before)) {
        Leftovers.write(tables, batch, root.id, StoredRecord.EMPTY, root.now, stamp);
        stamped = root;
      }
      counts.onElement(root.id, deleted, element.id, element.before, element.now, tables, batch);
      if (counts.isStored() && Purge.hasDeleted(deleted, element.now.version()) && element.now.isDroppedBy(root.now)) {
        expiry.visits().planSoon(Visit.ofAll(root.id, element.id), context.now());
      }
    }
    counts.write(tables, batch);
  }

  private void onRoot(Entry<Key, StoredRecord> root, Tables tables, WorkingSet<Key, StoredRecord> records)
      throws RocksDBException {
    var before = root.before.collectionType();
    var now = root.now.collectionType();
    if (before.isEmpty() && now.isEmpty() || root.now.isEmpty()
        || root.before.deleted(0).equals(root.now.deleted(0))) {
      return;
    }
    if (before.isPresent()) {
      meters.expired.add(root.before.collectionExpiredAt(context.now().wallMillis()).isPresent() ? 1 : 0);
      onDeleted(root, before.get(), tables, records);
    }
    if (now.isPresent() && !now.equals(before)) {
      onDeleted(root, now.get(), tables, records);
    }
  }

  private void onDeleted(Entry<Key, StoredRecord> root, ValueType type, Tables tables,
      WorkingSet<Key, StoredRecord> records) throws RocksDBException {
    var removed = counts.removed(root.id, type, root.before.deleted(0), root.now.deleted(0), tables);
    if (!drop(root.id, removed.ids(), root.now, tables, records) || !removed.areAll()) {
      expiry.visits().planNow(removed.visit(), context.now());
    }
  }

  /** Drops those of the elements that the root has deleted. False if the run has no room for all. */
  private static boolean drop(Key collection, List<Bytes> ids, StoredRecord root, Tables tables,
      WorkingSet<Key, StoredRecord> records) throws RocksDBException {
    for (var id : ids) {
      if (!records.hasRoom()) {
        return false;
      }
      var element = read(collection.element(id), tables, records);
      element.now = element.now.isDroppedBy(root) ? StoredRecord.EMPTY : element.now;
    }
    return true;
  }

  static Entry<Key, StoredRecord> read(Key key, Tables tables, WorkingSet<Key, StoredRecord> records)
      throws RocksDBException {
    var entry = records.get(key, WorkingSet.ANY_OUTLINE, tables);
    if (entry.trouble != null) {
      throw new RocksDBException(entry.trouble);
    }
    return entry;
  }
}
