package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.ByteReader;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The {@link Outlines} of large records, in {@link Table#OUTLINES}. RocksDB reads a value only as a whole. With these
 * rows, the time of a vote or a removal does not depend on the size of the values.
 *
 * <p>
 * A row is written in the same batch as its record, so it is never stale. A record from before format 5 has none until
 * its next write, and is read whole.
 */
public final class StoredOutlines {
  /** A smaller record is cheap to read, and fits into the cache. */
  public static final int ABOVE_BYTES = 16 << 10;

  private StoredOutlines() {}

  /** Null if the record has no row. */
  public static StoredRecord find(Tables tables, Key key) throws RocksDBException {
    var row = tables.has(Table.OUTLINES) ? tables.outline(DiskKey.of(key)) : null;
    return row == null ? null : RecordCodec.readOutline(new ByteReader(row));
  }

  /**
   * Updates the row of a record that has changed.
   *
   * @param format of the cluster; 0 until it is known
   */
  public static void write(Tables tables, WriteBatch batch, byte[] diskKey, StoredRecord before, StoredRecord now,
      int format) throws RocksDBException {
    if (now.valueBytes() > ABOVE_BYTES && (format > Format.FOURTH || tables.has(Table.OUTLINES))) {
      tables.put(batch, Table.OUTLINES, diskKey, RecordCodec.encodeOutline(now));
    } else if (before.valueBytes() > ABOVE_BYTES && tables.has(Table.OUTLINES)) {
      tables.delete(batch, Table.OUTLINES, diskKey);
    }
  }

  /** For a slot whose records on disk are not those that were written. */
  public static void removeSlot(Tables tables, WriteBatch batch, int slot) throws RocksDBException {
    if (tables.has(Table.OUTLINES)) {
      tables.deleteSlot(batch, Table.OUTLINES, slot);
    }
  }
}
