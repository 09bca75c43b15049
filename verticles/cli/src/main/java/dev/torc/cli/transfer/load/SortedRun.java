package dev.torc.cli.transfer.load;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects keys, and returns them in batches, in the order in which a node stores them. RocksDB then inserts each
 * record behind the one before it without a search, and the table files of a run do not overlap.
 */
public final class SortedRun {
  // A node runs a transaction with much more than this a second time, on a thread for long requests.
  static final int BATCH_KEYS = 1_000;
  static final int BATCH_RECORDS = 5_000;
  public static final long BATCH_BYTES = 1 << 20;
  /** The memory of a key beside its name and value. */
  private static final long KEY_BYTES = 128;
  /** Enough for a run of 512 MiB. */
  private static final int INDEX_BITS = 22;
  private static final int POSITION_BITS = 22;
  private static final int POSITION_SHIFT = Long.bitCount(Key.LAST_POSITION) - POSITION_BITS;

  private final List<SmallKey> keys = new ArrayList<>();
  /** Of each key: its group, its slot, the upper bits of its position, and its index. Numbers sort much faster. */
  private long[] orders = new long[16];
  private long bytes;
  private int next;

  void add(SmallKey key) {
    if (keys.size() == orders.length) {
      orders = Arrays.copyOf(orders, 2 * orders.length);
    }
    var stored = Key.of(key.name());
    long slot = group(key) * Slot.COUNT + stored.slot();
    orders[keys.size()] = (((slot << POSITION_BITS) | (stored.position() >>> POSITION_SHIFT)) << INDEX_BITS)
        | keys.size();
    keys.add(key);
    bytes += KEY_BYTES + key.bytes();
  }

  /** A batch has either strings or collections, all of one database. */
  private static long group(SmallKey key) {
    return 2L * key.database() + (key.isString() ? 0 : 1);
  }

  long bytes() {
    return bytes;
  }

  /** Follows the last {@link #add}. */
  void sort() {
    Arrays.sort(orders, 0, keys.size());
  }

  boolean hasNext() {
    return next < keys.size();
  }

  /** At least one key. The run frees their memory. */
  List<SmallKey> nextBatch(int timesSmaller) {
    var batch = new ArrayList<SmallKey>();
    long records = 0;
    long batchBytes = 0;
    for (; hasNext() && batch.size() * timesSmaller < BATCH_KEYS; next++) {
      int index = (int) orders[next] & ((1 << INDEX_BITS) - 1);
      var key = keys.get(index);
      records += key.records();
      batchBytes += key.bytes();
      if (!batch.isEmpty() && (group(key) != group(batch.getFirst()) || records * timesSmaller > BATCH_RECORDS
          || batchBytes * timesSmaller > BATCH_BYTES)) {
        break;
      }
      batch.add(keys.set(index, null));
    }
    return batch;
  }
}
