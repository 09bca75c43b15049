package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.ChangeRow;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.ChangeCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.WriteStall;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.Leftovers;
import dev.torc.engine.scan.OtherKeys;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.store.WorkingSet.Entry;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.JournalWriter;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Writes the changes of a run as one atomic batch: records and hints, with their indexes, the counts of collections,
 * the new actors, the clock's lease, and the row of the log of changes.
 */
final class ShardCommit {
  /** A larger batch is closed after its commit, because it would keep its native memory. */
  private static final long KEPT_BYTES = 1 << 20;
  /** For fewer records, an entry of the journal would cost as much as it saves. */
  private static final int LEAST_IN_JOURNAL = 4;
  private static final int MIN_SORTED = 64;
  /** About what a change takes beside its key and values. */
  private static final int CHANGE_BYTES = 64;

  private final Database database;
  private final Actors actors;
  private final ClockLease lease;
  private final ExpiryIndex expiry;
  private final HintCommit hints;
  private final HotRecords hot;
  private final CollectionCounts collections;
  private final CollectionCommit elements;
  private final StepContext context;
  private final int shard;
  private final ByteWriter out = new ByteWriter(0);
  private long stamp;
  private WriteBatch batch;
  private JournalWriter records;

  ShardCommit(Database database, int shard, Actors actors, ClockLease lease, ExpiryIndex expiry, HotRecords hot,
      CollectionCounts collections, StepContext context, StoreMeters meters) {
    this.shard = shard;
    this.hints = new HintCommit(shard);
    this.context = context;
    this.elements = new CollectionCommit(collections, expiry, context, meters);
    this.collections = collections;
    this.database = database;
    this.hot = hot;
    this.actors = actors;
    this.lease = lease;
    this.expiry = expiry;
  }

  /**
   * @param synced whether the batch and all earlier writes are on disk when this returns, whatever the configuration
   *   says
   * @param isInLog whether a recovery can repeat the changes from synced votes
   */
  void write(Tables tables, WorkingSets values, List<ExpiryIndex.Due> done, boolean synced, boolean isInLog)
      throws RocksDBException {
    if (batch == null) {
      batch = new WriteBatch();
    }
    stamp = tables.watermarks().begin(shard);
    try {
      for (var due : done) {
        tables.delete(batch, Table.EXPIRY, due.entry());
      }
      elements.write(tables, batch, values.records, stamp);
      putRecords(tables, values.records.all(), !done.isEmpty());
      hints.write(tables, batch, values);
      var row = rowOf(values.changes);
      if (row != null) {
        tables.changes().add(batch, shard, row);
      }
      expiry.writePlanned(tables, batch);
      actors.write(tables, batch, database.incarnation().era());
      lease.write(tables, batch);
      // A loan relies on the lease without a write of its own.
      if (isInLog && !synced && !lease.isExceeded()) {
        database.writeUnsynced(tables, batch);
      } else {
        database.write(tables, batch, synced);
      }
      records.onWritten();
      if (row != null) {
        tables.changes().onWritten(shard, row);
      }
    } catch (WriteStall later) {
      throw later;
    } catch (RocksDBException cause) {
      lease.forget();
      actors.forget();
      throw cause;
    } finally {
      tables.watermarks().end(shard);
      records.end();
      recycle();
    }
    collections.onWritten();
    actors.onWritten();
    lease.onWritten();
    hints.onWritten(tables);
  }

  /** Whether the next process could repeat a reading of the clock, unless a commit follows. */
  boolean exceedsLease() {
    return lease.isExceeded();
  }

  /** Called before the first commit to each opening of the database. */
  void begin(Tables tables) {
    lease.forget();
    records = new JournalWriter(tables, database.config());
  }

  void close() {
    if (batch != null) {
      batch.close();
      batch = null;
    }
  }

  /**
   * On a full disk a write must free the space of the record before it. The journal saves nothing for a sweep, whose
   * tombstones are not overwritten.
   */
  private void putRecords(Tables tables, List<Entry<Key, StoredRecord>> all, boolean isSweep)
      throws RocksDBException {
    boolean mayWait = !isSweep && all.size() >= LEAST_IN_JOURNAL && database.ring().topology().isPresent()
        && database.refusal() == null;
    for (var record : inTableOrder(all)) {
      if (record.isChanged()) {
        putRecord(tables, record, mayWait && !record.before.isEmpty()
            && records.isSmall(record.before.valueBytes()));
      }
    }
    records.write(batch);
  }

  /** RocksDB inserts a key faster if it is near the one before it. */
  private static List<Entry<Key, StoredRecord>> inTableOrder(List<Entry<Key, StoredRecord>> all) {
    if (all.size() < MIN_SORTED || !all.getLast().id.isElement()) {
      return all;
    }
    var sorted = new ArrayList<Entry<Key, StoredRecord>>(all.size());
    var outside = new ArrayList<Entry<Key, StoredRecord>>(all.size());
    all.forEach(record -> (record.id.database() == 0 ? sorted : outside).add(record));
    outside.sort((one, other) -> one.id.compareTo(other.id));
    sorted.addAll(outside);
    return sorted;
  }

  private void putRecord(Tables tables, Entry<Key, StoredRecord> record, boolean mayWait) throws RocksDBException {
    var key = DiskKey.of(record.id);
    if (record.before.isEmpty()) {
      hot.filter().add(record.id);
    }
    Leftovers.write(tables, batch, record.id, record.before, record.now, stamp);
    if (record.id.isElement()) {
      hot.removeElements(record.id);
    } else if (collections.isStored() && record.before.isEmpty() != record.now.isEmpty()) {
      OtherKeys.write(tables, batch, record.id, record.before.isEmpty());
    }
    var bytes = record.now.isEmpty() ? null : encoded(record.now);
    record.onEncoded(bytes);
    records.add(batch, key, bytes, mayWait);
    StoredOutlines.write(tables, batch, key, record.before, record.now, database.format());
    if (!(collections.isStored() && expiry.isPutOff(record.before, record.now, context))) {
      expiry.write(tables, batch, record.id, key, record.before, record.now, context.now().wallMillis());
    }
  }

  /** Null without changes. A large row does not stay in the buffer of small records. */
  private byte[] rowOf(List<Change> changes) {
    if (changes.isEmpty()) {
      return null;
    }
    int bytes = 0;
    for (var change : changes) {
      bytes += (int) change.record().valueBytes() + change.key().bytes().size() + CHANGE_BYTES;
    }
    out.clear();
    return ChangeCodec.write(new ChangeRow(context.now().wallMillis(), changes),
        bytes > HotLog.LARGEST_BYTES ? new ByteWriter(bytes) : out).toArray();
  }

  private byte[] encoded(StoredRecord record) {
    if (record.valueBytes() > HotLog.LARGEST_BYTES) {
      return RecordCodec.encode(record);
    }
    out.clear();
    RecordCodec.write(record, out);
    return out.toArray();
  }

  private void recycle() {
    if (batch.getDataSize() > KEPT_BYTES) {
      close();
    } else {
      batch.clear();
    }
  }
}
