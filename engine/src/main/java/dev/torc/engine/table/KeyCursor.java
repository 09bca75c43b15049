package dev.torc.engine.table;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.slot.ScanPoint;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/**
 * Reads the entries of a table by slot and position. The table's keys are {@link DiskKey}s, so those of database 0 are
 * apart from all others. The cursor merges both groups. While a node has only keys of database 0, it reads one group.
 */
public final class KeyCursor implements AutoCloseable {
  /** One or two. */
  private final List<Group> groups = new ArrayList<>(2);
  private final Journal.Values values;
  private Group current;

  /**
   * @param end no entry from this point on is read
   * @param withFirst whether keys of database 0 are read
   * @param withOthers whether all other keys are read
   * @param maxPassed a move fails as incomplete after so many deleted or overwritten entries; 0 for no limit
   */
  KeyCursor(Tables tables, Table table, ScanPoint end, boolean withFirst, boolean withOthers, int maxPassed) {
    values = tables.journal().values(table);
    if (withFirst) {
      groups.add(new Group(tables, table, end, false, maxPassed));
    }
    if (withOthers) {
      groups.add(new Group(tables, table, end, true, maxPassed));
    }
    current = groups.getFirst();
  }

  public void seek(ScanPoint point) throws RocksDBException {
    for (var group : groups) {
      group.seek(point);
    }
    choose();
  }

  public void next() throws RocksDBException {
    current.next();
    choose();
  }

  public boolean isValid() { return current.key != null; }

  public int slot() {
    return DiskKey.slot(current.key, 0);
  }

  public long position() {
    return DiskKey.position(current.key, 0);
  }

  public ScanPoint point() {
    return new ScanPoint(slot(), position());
  }

  public Key key() {
    return DiskKey.parse(current.key, 0);
  }

  public byte[] value() throws RocksDBException {
    return values.of(current.key, current.entries);
  }

  @Override
  public void close() {
    groups.forEach(Group::close);
  }

  /** If both groups have a key at the same place, the one in database 0 comes first. */
  private void choose() {
    current = groups.getFirst();
    if (groups.size() > 1 && groups.getLast().isBefore(current)) {
      current = groups.getLast();
    }
  }

  /** The keys of database 0, or all others. */
  private static final class Group {
    private final boolean isOutside;
    private final Slice end;
    private final ReadOptions options;
    private final TableCursor entries;
    /** Null behind the last entry. */
    private byte[] key;

    private Group(Tables tables, Table table, ScanPoint end, boolean isOutside, int maxPassed) {
      this.isOutside = isOutside;
      this.end = new Slice(DiskKey.of(end, isOutside));
      this.options = new ReadOptions().setVerifyChecksums(true).setFillCache(false).setIterateUpperBound(this.end)
          .setMaxSkippableInternalKeys(maxPassed);
      this.entries = tables.iterate(table, options);
    }

    private void seek(ScanPoint point) throws RocksDBException {
      entries.seek(DiskKey.of(point, isOutside));
      read();
    }

    private void next() throws RocksDBException {
      entries.next();
      read();
    }

    private void read() {
      key = entries.isValid() ? entries.key() : null;
    }

    private boolean isBefore(Group other) {
      return key != null && (other.key == null || place() < other.place());
    }

    /** Slot and position as one number. */
    private long place() {
      return (long) DiskKey.slot(key, 0) << 48 | DiskKey.position(key, 0);
    }

    private void close() {
      entries.close();
      options.close();
      end.close();
    }
  }
}
