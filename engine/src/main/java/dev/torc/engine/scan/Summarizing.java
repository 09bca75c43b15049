package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.collection.ValueType;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Reads a shard's records outside database 0 when its summaries are new or damaged. Each collection gets its count, and
 * each key its entry in {@link OtherKeys}. Afterwards a missing row means that there is no element, so a new collection
 * needs no iterator.
 */
public final class Summarizing {
  private final Database database;
  private final CollectionCounts counts;
  private final RecordCache cache;
  private final int shard;
  private ScanPoint next = ScanPoint.START;

  public Summarizing(Database database, CollectionCounts counts, RecordCache cache, int shard) {
    this.database = database;
    this.counts = counts;
    this.cache = cache;
    this.shard = shard;
  }

  public void begin() {
    next = ScanPoint.START;
  }

  /** Reads about {@code looks} records. False if nothing is left to read, or if nothing can be written now. */
  public boolean onTurn(Tables tables, int looks) throws RocksDBException {
    if (!counts.isStored() || tables.summarized().isDone(shard) || database.refusalOfAll() != null) {
      return false;
    }
    var budget = new Budget(looks);
    try (var records = tables.others(ScanPoint.END, budget); var batch = new WriteBatch()) {
      var reached = read(records, budget, tables, batch);
      if (batch.count() > 0) {
        database.write(tables, batch, false);
      }
      next = reached;
    }
    if (next.isEnd()) {
      tables.summarized().onDone(shard, database.config().shards());
    }
    return !next.isEnd();
  }

  /** Returns where the next turn begins. */
  private ScanPoint read(KeyCursor records, Budget budget, Tables tables, WriteBatch batch) throws RocksDBException {
    int shards = database.config().shards();
    CollectionCount count = null;
    records.seek(next);
    while (records.isValid()) {
      var key = records.key();
      if (key.slot() % shards != shard) {
        records.seek(new ScanPoint(Math.min(Slot.COUNT, key.slot() + Math.floorMod(shard - key.slot(), shards)), 0));
        continue;
      }
      var type = key.isElement() ? CollectionCounts.typeOf(key.elementId()) : ValueType.STRING;
      if (type != ValueType.STRING && (count == null || type != count.type() || !key.isElementOf(count.collection()))) {
        var reader = new RecordReader(cache, tables);
        var root = reader.record(key.collection(), Long.MAX_VALUE);
        count = counts.of(key.collection(), type, root.deleted(0), CollectionCounts.LOOKS_BESIDE_WRITE, reader);
        budget.spend(Math.min(count.count(), CollectionCounts.LOOKS_BESIDE_WRITE));
      }
      OtherKeys.write(tables, batch, key, true);
      records.next();
    }
    return records.point();
  }
}
