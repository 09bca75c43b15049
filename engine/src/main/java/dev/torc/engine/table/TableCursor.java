package dev.torc.engine.table;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the entries of a table in their order. RocksDB's iterator looks the same at its end and after an error. Here
 * each move throws if an entry cannot be read, so a cursor that is not valid is always at the end. No other class may
 * use RocksDB's iterators.
 */
public final class TableCursor implements AutoCloseable {
  private final RocksIterator entries;
  private boolean isValid;

  TableCursor(RocksDB db, ColumnFamilyHandle table, ReadOptions options) {
    this.entries = db.newIterator(table, options);
  }

  public void seekToFirst() throws RocksDBException {
    entries.seekToFirst();
    onMoved();
  }

  public void seekToLast() throws RocksDBException {
    entries.seekToLast();
    onMoved();
  }

  /** Moves to the first entry from this key on. */
  public void seek(byte[] key) throws RocksDBException {
    entries.seek(key);
    onMoved();
  }

  public void next() throws RocksDBException {
    entries.next();
    onMoved();
  }

  public void prev() throws RocksDBException {
    entries.prev();
    onMoved();
  }

  public boolean isValid() { return isValid; }

  public byte[] key() {
    return entries.key();
  }

  public byte[] value() {
    return entries.value();
  }

  /** As {@link #value()}, but overwrites and returns this array if it has the length of the value. */
  public byte[] value(byte[] reusable) {
    return entries.value(reusable) == reusable.length ? reusable : entries.value();
  }

  @Override
  public void close() {
    entries.close();
  }

  private void onMoved() throws RocksDBException {
    isValid = entries.isValid();
    if (!isValid) {
      entries.status();
    }
  }
}
