package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Tables;
import org.rocksdb.RocksDBException;

/**
 * Reads committed records for one step: from the cache, and from the disk if the calling thread may wait for it. It
 * returns no value above its threshold.
 */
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
  private final int aboveBytes;
  private final boolean isBetweenCommits;

  /** What was read from the disk only to be omitted. */
  private long omittedBytes;
  private long allowedDeleted;

  /** For counts and indexes, which need no value. */
  RecordReader(RecordCache cache, Tables tables) {
    this(cache, tables, Outlines.SMALL_BYTES, false);
  }

  /** @param tables null if only the cache may be used */
  RecordReader(RecordCache cache, Tables tables, int aboveBytes) {
    this(cache, tables, aboveBytes, true);
  }

  private RecordReader(RecordCache cache, Tables tables, int aboveBytes, boolean isBetweenCommits) {
    this.isBetweenCommits = isBetweenCommits;
    this.cache = cache;
    this.tables = tables;
    this.aboveBytes = aboveBytes;
  }

  /** Whether the disk has all that the counts have. That holds for the steps that read. */
  boolean isBetweenCommits() {
    return isBetweenCommits;
  }

  /** Each further cursor of the step may pass so many deleted entries beyond its budget. */
  void allowDeleted(long entries) {
    allowedDeleted = entries;
  }

  long allowedDeleted() {
    return allowedDeleted;
  }

  int aboveBytes() {
    return aboveBytes;
  }

  /** Whether a page must end that holds so many bytes. Omitted values count too, because they take time. */
  boolean hasFilledPage(long heldBytes) {
    return heldBytes > 0 && heldBytes + omittedBytes >= Selected.Page.MAX_BYTES;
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
      return Outlines.of(cached, aboveBytes);
    }
    if (!cache.mayHave(key)) {
      return StoredRecord.EMPTY;
    }
    var outline = aboveBytes == Outlines.WHOLE ? null : outline(key);
    return outline != null && Outlines.hasUpTo(outline, aboveBytes) ? outline : read(key, among);
  }

  private StoredRecord outline(Key key) throws RocksDBException {
    var cached = cache.outline(key);
    return cached != null ? cached : StoredOutlines.find(tables(), key);
  }

  private StoredRecord read(Key key, long among) throws RocksDBException {
    var found = tables().record(DiskKey.of(key));
    var record = found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
    if (among <= RecordCache.MOST_ELEMENTS) {
      cache.putRecord(key, found == null ? RecordCache.ABSENT.array() : found);
    }
    var kept = Outlines.of(record, aboveBytes);
    long omitted = Outlines.omittedBytes(kept);
    if (omitted > StoredOutlines.ABOVE_BYTES) {
      cache.onOutlined(key, record);
    }
    omittedBytes += omitted;
    return kept;
  }
}
