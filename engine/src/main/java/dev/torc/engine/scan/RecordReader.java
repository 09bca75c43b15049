package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Tables;
import org.rocksdb.RocksDBException;

/** Reads committed records: from the cache, and from the disk if the calling thread may wait for it. */
final class RecordReader {
  /** A read needs the disk, and the calling thread must not wait. */
  static final class Uncached extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Uncached() {
      super(null, null, false, false);
    }
  }

  private final RecordCache cache;
  private final Tables tables;

  /** @param tables null if only the cache may be used */
  RecordReader(RecordCache cache, Tables tables) {
    this.cache = cache;
    this.tables = tables;
  }

  Tables tables() {
    if (tables == null) {
      throw new Uncached();
    }
    return tables;
  }

  /** The cache gets the record. It also notes that there is none, because the write of a new key follows its read. */
  StoredRecord record(Key key) throws RocksDBException {
    return record(key, 1);
  }

  /** @param among how many records the step reads */
  StoredRecord record(Key key, long among) throws RocksDBException {
    var cached = cache.record(key);
    if (cached != null) {
      return cached;
    }
    if (!cache.mayHave(key)) {
      return StoredRecord.EMPTY;
    }
    var found = tables().record(DiskKey.of(key));
    var record = found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
    if (among <= RecordCache.MOST_ELEMENTS) {
      cache.putRecord(key, found == null ? RecordCache.ABSENT.array() : found);
    }
    return record;
  }
}
