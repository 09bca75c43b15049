package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An index of keys that may be reaped: those with only tombstones left. With it the reaper does not have to read all
 * records. The entries are sorted by slot and then by age, so the reaper skips all that are younger than the grace
 * period. An entry is written when the last value of a key ends. It is deleted when the key has a value again, or
 * nothing at all.
 */
public final class Leftovers {
  private Leftovers() {}

  /**
   * Updates the entry of a key after a change of its record.
   *
   * @param stamp of the commit ({@link dev.torc.engine.table.Watermarks})
   */
  public static void write(Tables tables, WriteBatch batch, Key key, StoredRecord before, StoredRecord now, long stamp)
      throws RocksDBException {
    if (ReapStep.isLeftover(before)) {
      tables.delete(batch, Table.LEFTOVERS, entry(key, before));
    }
    if (ReapStep.isLeftover(now)) {
      tables.watermarks().onStamped(key, stamp);
      tables.put(batch, Table.LEFTOVERS, entry(key, now), ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
    }
  }

  /** Whether the entry of this record was written before the watermark. An earlier format has written no stamps. */
  public static boolean isBefore(Tables tables, Key key, StoredRecord deleted, long watermark) throws RocksDBException {
    if (tables.watermarks().isBefore(tables.watermarks().maxStamp(key), watermark)) {
      return true;
    }
    var value = tables.leftover(entry(key, deleted));
    return value != null
        && tables.watermarks().isBefore(isStamp(value) ? ByteBuffer.wrap(value).getLong() : 0, watermark);
  }

  /** An entry with a stamp is never stale. */
  static boolean isStamp(byte[] value) {
    return value.length == Long.BYTES;
  }

  /** @param entry of the index, with the age as its position */
  static Key key(Key entry) {
    return Key.of(entry.database(), entry.bytes());
  }

  private static byte[] entry(Key key, StoredRecord deleted) {
    return entry(key, Hlc.millis(deleted.version().greatestHlc()));
  }

  private static byte[] entry(Key key, long atMillis) {
    return DiskKey.of(new Key(key.bytes(), key.slot(), atMillis, key.database()));
  }
}
