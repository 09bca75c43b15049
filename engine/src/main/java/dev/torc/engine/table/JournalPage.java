package dev.torc.engine.table;

import java.util.Arrays;
import org.rocksdb.RocksDBException;

/**
 * The latest records of one slot that only the {@link Journal} has. They are in one array, which is used again, so the
 * garbage collector does not copy them. The shard of the slot changes the page, and any thread may read it.
 */
final class JournalPage {
  /** No key and no record on a page is longer. */
  static final int MOST_BYTES = 0xfff;
  private static final int FIRST_ITEMS = 14;
  private static final int TAG_SHIFT = 48;
  private static final int KEY_SHIFT = 36;
  private static final int RECORD_SHIFT = 24;
  private static final int OFFSET = (1 << RECORD_SHIFT) - 1;

  interface Visitor {
    void on(byte[] key, byte[] record) throws RocksDBException;
  }

  /**
   * For each item: two bytes of the key's position, the lengths of key and record, and where they begin. So a search
   * reads no other item.
   */
  private long[] index = new long[FIRST_ITEMS];
  private byte[] items;
  private int count;
  private int used;
  private long writtenBack;

  JournalPage(int bytes) {
    items = new byte[bytes];
  }

  /** Null if the page has no record of the key. */
  synchronized byte[] find(byte[] key) {
    int at = indexOf(key);
    return at < 0 ? null : record(index[at]);
  }

  synchronized boolean wasWrittenBackAfter(long pages) {
    return writtenBack > pages;
  }

  /** The bytes of the keys and records. Only for the shard of the slot, as are the next two. */
  int used() {
    return used;
  }

  boolean contains(byte[] key) {
    return indexOf(key) >= 0;
  }

  /** By how many bytes {@link #put} lets the page grow. */
  int growth(byte[] key, byte[] record) {
    int at = indexOf(key);
    return at < 0 ? key.length + record.length : Math.max(0, record.length - recordBytes(index[at]));
  }

  synchronized void put(byte[] key, byte[] record) {
    int at = indexOf(key);
    if (at >= 0 && recordBytes(index[at]) == record.length) {
      System.arraycopy(record, 0, items, offset(index[at]) + key.length, record.length);
      return;
    }
    if (at >= 0) {
      remove(at);
    }
    int end = used + key.length + record.length;
    items = end > items.length ? Arrays.copyOf(items, 2 * end) : items;
    index = count == index.length ? Arrays.copyOf(index, 2 * count) : index;
    System.arraycopy(key, 0, items, used, key.length);
    System.arraycopy(record, 0, items, used + key.length, record.length);
    index[count++] = tag(key) << TAG_SHIFT | (long) key.length << KEY_SHIFT | (long) record.length << RECORD_SHIFT
        | used;
    used = end;
  }

  synchronized void forEach(Visitor visitor) throws RocksDBException {
    for (int i = 0; i < count; i++) {
      visitor.on(Arrays.copyOfRange(items, offset(index[i]), offset(index[i]) + keyBytes(index[i])), record(index[i]));
    }
  }

  /** @param pages how many were written back so far, with this one */
  synchronized void onWrittenBack(long pages) {
    writtenBack = pages;
    count = 0;
    used = 0;
  }

  private void remove(int at) {
    int from = offset(index[at]);
    int bytes = keyBytes(index[at]) + recordBytes(index[at]);
    System.arraycopy(items, from + bytes, items, from, used - from - bytes);
    used -= bytes;
    count--;
    for (int i = at; i < count; i++) {
      index[i] = index[i + 1] - bytes;
    }
  }

  private int indexOf(byte[] key) {
    long tag = tag(key);
    for (int i = 0; i < count; i++) {
      long item = index[i];
      if (item >>> TAG_SHIFT == tag
          && Arrays.equals(items, offset(item), offset(item) + keyBytes(item), key, 0, key.length)) {
        return i;
      }
    }
    return -1;
  }

  private byte[] record(long item) {
    int from = offset(item) + keyBytes(item);
    return Arrays.copyOfRange(items, from, from + recordBytes(item));
  }

  private static long tag(byte[] key) {
    return DiskKey.position(key, 0) & 0xffff;
  }

  private static int offset(long item) {
    return (int) item & OFFSET;
  }

  private static int keyBytes(long item) {
    return (int) (item >>> KEY_SHIFT) & MOST_BYTES;
  }

  private static int recordBytes(long item) {
    return (int) (item >>> RECORD_SHIFT) & MOST_BYTES;
  }
}
