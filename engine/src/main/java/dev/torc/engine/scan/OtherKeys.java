package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep.Scan;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.RowRange;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.TableCursor;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.GlobMatcher;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An index of the keys in the databases 1 to 15. Their records lie between the elements of all collections, and between
 * each other. With the index, a scan of one database skips all that belongs to others, and the records whose names do
 * not match its pattern. Data of format 2 lacks it at first.
 */
public final class OtherKeys implements AutoCloseable {
  private static final byte[] NOTHING = {};

  private final Scan scan;
  private final byte[] prefix;
  private final Tables tables;
  private final Budget budget;
  /** Opened when it is needed. */
  private TableCursor entries;

  OtherKeys(Scan scan, Tables tables, Budget budget) {
    this.budget = budget;
    this.scan = scan;
    this.prefix = scan.pattern().map(it -> it.literalPrefix().array()).orElse(NOTHING);
    this.tables = tables;
  }

  static boolean has(int database) {
    return database > 0 && database < Key.DATABASES;
  }

  /** Updates the entry of a key that has got its first record, or has lost its record. */
  public static void write(Tables tables, WriteBatch batch, Key key, boolean exists) throws RocksDBException {
    if (has(key.database()) && exists) {
      tables.put(batch, Table.OTHER_KEYS, entry(key.database(), DiskKey.of(key)), NOTHING);
    } else if (has(key.database()) && tables.has(Table.OTHER_KEYS)) {
      tables.delete(batch, Table.OTHER_KEYS, entry(key.database(), DiskKey.of(key)));
    }
  }

  /** The scan has no key from this point to before the returned one. */
  ScanPoint ceiling(ScanPoint from, GlobMatcher matcher) throws RocksDBException {
    int endSlot = scan.ranges().isEmpty() ? 0 : scan.ranges().getLast().to() + 1;
    if (from.slot() >= endSlot || !tables.has(Table.OTHER_KEYS)) {
      return ScanPoint.END;
    }
    if (entries == null) {
      entries = tables.iterate(new RowRange(Table.OTHER_KEYS, at(ScanPoint.START), at(new ScanPoint(endSlot, 0))),
          budget);
    }
    var first = at(from);
    entries.seek(first);
    while (entries.isValid()
        && !(entries.keyHas(first.length, prefix) && scan.mayMatch(DiskKey.parse(entries.key(), 1), matcher))) {
      entries.next();
    }
    var found = entries.isValid() || entries.isPaused() ? entries.key() : null;
    return found == null ? ScanPoint.END : new ScanPoint(DiskKey.slot(found, 1), DiskKey.position(found, 1));
  }

  /** The entry of an empty name. */
  private byte[] at(ScanPoint point) {
    return entry(scan.database(), DiskKey.of(new Key(Bytes.EMPTY, point.slot(), point.position(), scan.database())));
  }

  private static byte[] entry(int database, byte[] diskKey) {
    return ByteBuffer.allocate(1 + diskKey.length).put((byte) database).put(diskKey).array();
  }

  @Override
  public void close() {
    if (entries != null) {
      entries.close();
    }
  }
}
