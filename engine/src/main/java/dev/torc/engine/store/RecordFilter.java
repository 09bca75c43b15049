package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Murmur3;
import dev.torc.cluster.data.key.Slot;
import java.util.Arrays;

/**
 * A Bloom filter of the records in each slot of a shard, and of the collections that have elements. Most new keys are
 * read before their first write, and scripts often ask for absent keys. RocksDB answers such a read only after a look
 * at the filters of all its memtables and levels.
 *
 * <p>
 * A slot has a filter once all its records are known: it was empty, or {@link SlotRebuild} has read it. The bits of
 * deleted records stay until the next reading, which is due when they are many. A filter that is too full excludes
 * nothing, and the disk is read.
 */
final class RecordFilter {
  /** With so many bits for each record, the filter excludes about 19 of 20 absent ones. */
  private static final int BITS_OF_A_RECORD = 8;
  private static final long[] OF_EMPTY_SLOT = {};
  private static final int NO_SLOT = -1;

  /** Null for a slot without a filter. Both bits of a record are in one word. */
  private final long[][] bySlot = new long[Slot.COUNT][];
  /** The records that each slot has had since its last reading, and those of them that it has lost. */
  private final int[] added = new int[Slot.COUNT];
  private final int[] removed = new int[Slot.COUNT];
  private final int words;
  /** The next filter of the slot that is being read. */
  private long[] next = OF_EMPTY_SLOT;
  private int nextRecords;
  private int reading = NO_SLOT;

  /** @param slotBytes the memory for each slot; 0 for no filters */
  RecordFilter(long slotBytes) {
    words = (int) Long.highestOneBit(Math.ceilDiv(slotBytes, Long.BYTES));
  }

  /** The number of records in all slots of a node up to which filters are useful. */
  long capacity() {
    return (long) Slot.COUNT * words * Long.SIZE / BITS_OF_A_RECORD;
  }

  /** Drops all filters. */
  void clear() {
    Arrays.fill(bySlot, null);
    reading = NO_SLOT;
  }

  /** The slot has no record. */
  void onEmpty(int slot) {
    bySlot[slot] = words > 0 ? OF_EMPTY_SLOT : null;
  }

  /** Whether deleted records fill much of the filter, and the others would fit. */
  boolean isStale(int slot) {
    long capacity = capacity() / Slot.COUNT;
    return covers(slot) && removed[slot] > capacity / 2 && added[slot] - removed[slot] < capacity;
  }

  void onRemoved(Key key) {
    removed[key.slot()]++;
  }

  boolean covers(int slot) {
    return bySlot[slot] != null;
  }

  /** False only if the store has no record of the key. */
  boolean mayHave(Key key) {
    return mayHave(bySlot[key.slot()], ofRecord(key));
  }

  /** False only if the store has no record of any element of the collection. */
  boolean mayHaveElements(Key collection) {
    return mayHave(bySlot[collection.slot()], ofElements(collection));
  }

  /** Must be called before the first record of a key is written, because a write that fails may still be stored. */
  void add(Key key) {
    if (bySlot[key.slot()] != null) {
      bySlot[key.slot()] = with(bySlot[key.slot()], key);
    }
    added[key.slot()]++;
    onRead(key);
  }

  /** The reading of a slot begins, or begins again. */
  void beginReading(int slot) {
    reading = words > 0 ? slot : NO_SLOT;
    next = OF_EMPTY_SLOT;
    nextRecords = 0;
  }

  void onRead(Key key) {
    if (key.slot() == reading) {
      next = with(next, key);
      nextRecords++;
    }
  }

  /** The reading has passed all records of its slot. */
  void onWhollyRead(int slot) {
    if (slot == reading) {
      bySlot[slot] = next;
      added[slot] = nextRecords;
      removed[slot] = 0;
      reading = NO_SLOT;
    }
  }

  private long[] with(long[] filter, Key key) {
    var changed = filter.length == 0 ? new long[words] : filter;
    set(changed, ofRecord(key));
    if (key.isElement()) {
      set(changed, ofElements(key));
    }
    return changed;
  }

  private static void set(long[] filter, long hash) {
    filter[word(filter, hash)] |= bits(hash);
  }

  private static boolean mayHave(long[] filter, long hash) {
    return filter == null || (filter.length > 0 && (~filter[word(filter, hash)] & bits(hash)) == 0);
  }

  private static int word(long[] filter, long hash) {
    return (int) (hash >>> Integer.SIZE) & (filter.length - 1);
  }

  /** A shift uses the lowest six bits of its distance. */
  private static long bits(long hash) {
    return 1L << hash | 1L << (hash >>> Byte.SIZE);
  }

  private static long ofRecord(Key key) {
    return Murmur3.mix(key.position() << Byte.SIZE | key.database());
  }

  /** The same for a collection and for each of its elements. */
  private static long ofElements(Key key) {
    return Murmur3.mix(~key.firstElement());
  }
}
