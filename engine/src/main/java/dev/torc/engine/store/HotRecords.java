package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.StoreStep.FetchPage;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/**
 * A cache of the records that were used last, in their form on disk. Repeated operations on one key, such as a counter,
 * find them here.
 *
 * <p>
 * A quarter of the memory holds outlines of records with larger values: all that a vote needs, or a write that replaces
 * the value. So many more keys can be overwritten without a read from the disk.
 *
 * <p>
 * All elements of a small collection that was read as a whole are one more entry. So the next such read needs no
 * iterator of RocksDB.
 *
 * <p>
 * A sixteenth of the memory tells which records are absent ({@link RecordFilter}).
 */
public final class HotRecords implements RecordCache {
  private static final int RECORD = 0;

  private static final int PART_OF_OUTLINES = 4;
  private static final int PART_OF_FILTERS = 16;
  private static final int LEAST_RECORD_BYTES = 24;

  /** The elements of a collection are stored under this id. No element has it, because a string has no elements. */
  private static final Bytes ALL = Element.id(ValueType.STRING, Bytes.EMPTY);

  /** Keys share these counters by their hash. A change of another key only costs a second read. */
  private static final int COUNTERS = 4_096;

  private final AtomicIntegerArray changes = new AtomicIntegerArray(COUNTERS);
  private final RecordFilter filter;
  private final HotLog log;
  private final HotLog outlines;
  private final Key[] next = new Key[HotLog.LOADED_KEYS];
  private boolean hasCollections;
  /** The records that were read for a step which has not found them here yet. */
  private int offered;

  /** @param shards that divide the slots among them */
  public HotRecords(long maxBytes, int shards) {
    filter = new RecordFilter(maxBytes * shards / PART_OF_FILTERS / Slot.COUNT);
    outlines = new HotLog(maxBytes / PART_OF_OUTLINES);
    log = new HotLog(maxBytes - maxBytes / PART_OF_OUTLINES - maxBytes / PART_OF_FILTERS);
  }

  @Override
  public StoredRecord record(Key key) {
    var found = log.find(RECORD, key);
    return found == null ? null : RecordCodec.read(found);
  }

  @Override
  public boolean mayHave(Key key) {
    return filter.mayHave(key);
  }

  @Override
  public boolean mayHaveElements(Key collection) {
    return filter.mayHaveElements(collection);
  }

  RecordFilter filter() {
    return filter;
  }

  /** Whether a read of the key needs no disk. */
  boolean has(Key key) {
    return log.find(RECORD, key) != null || !filter.mayHave(key);
  }

  /** Grows after each commit that changes the record. Any thread may call it. */
  int changes(Key key) {
    return changes.get(counter(key));
  }

  private static int counter(Key key) {
    return key.hashCode() & COUNTERS - 1;
  }

  /** Whether the record is still the latest one, and was added. */
  boolean offer(LoadedRecord loaded) {
    boolean isLatest = loaded.changes == changes(loaded.key);
    if (isLatest) {
      log.put(RECORD, loaded.key, loaded.onDisk);
      offered++;
    }
    return isLatest;
  }

  /** How many of the records that steps have found count as hits. One that was offered has counted as a miss. */
  int hits(int found) {
    int missed = Math.min(offered, found);
    offered -= missed;
    return found - missed;
  }

  /** Only the thread that has the store writes the counters. */
  private void onChanged(int counter) {
    changes.setRelease(counter, changes.getPlain(counter) + 1);
  }

  /** Prepares for the next steps, so that {@link #record} finds their records sooner. Returns where they end. */
  int load(List<StoreStep> steps, int from) {
    int end = Math.min(steps.size(), from + HotLog.LOADED_KEYS);
    int count = 0;
    for (int i = from; i < end; i++) {
      if (EpochStep.within(steps.get(i)) instanceof StoreStep.OnKey step) {
        next[count++] = step.key();
      }
    }
    log.load(RECORD, next, count);
    return end;
  }

  @Override
  public void putRecord(Key key, byte[] onDisk) {
    if (onDisk == null) {
      log.remove(RECORD, key);
    } else {
      log.put(RECORD, key, onDisk);
    }
  }

  @Override
  public StoreAnswer page(FetchPage fetch, StoredRecord own) {
    var found = hasCollections && fetch.page().fromPlace() == 0 ? log.find(RECORD, fetch.key().element(ALL)) : null;
    if (found == null || found.u8() != fetch.page().type().ordinal()
        || !RecordCodec.readVersion(found).equals(own.deleted(0))) {
      return null;
    }
    int count = found.intVarint();
    long sum = found.i64();
    if (count > fetch.page().limit()) {
      return null;
    }
    return count > fetch.mostSent()
        ? new StoreAnswer.HeldPageSum(Outlines.of(own, fetch.outlineAboveBytes()), Key.LAST_PLACE, sum)
        : fetch.answer(own, RecordCodec.readElements(found), Key.LAST_PLACE);
  }

  @Override
  public void putElements(Key collection, ValueType type, VersionVector deleted, List<Element> all) {
    long bytes = 0;
    for (var element : all) {
      bytes += element.id().size() + element.record().valueBytes() + LEAST_RECORD_BYTES;
    }
    if (bytes <= HotLog.LARGEST_BYTES && all.stream().allMatch(it -> Outlines.isWhole(it.record()))) {
      var out = new ByteWriter((int) bytes + 64).u8(type.ordinal());
      RecordCodec.writeVersion(deleted, out);
      RecordCodec.writeElements(all, out.varint(all.size()).i64(RecordHash.of(all)));
      log.put(RECORD, collection.element(ALL), out.toArray());
      hasCollections = true;
    }
  }

  /** The store has no record of any element of the key. That is cached as the elements of a string. */
  void onNoElements(Key key) {
    putElements(key, ValueType.STRING, VersionVector.EMPTY, List.of());
  }

  boolean hasNoElements(Key key) {
    var found = log.find(RECORD, key.element(ALL));
    return found != null && found.u8() == ValueType.STRING.ordinal();
  }

  /** Called before each change of an element is written. */
  void removeElements(Key changed) {
    if (hasCollections) {
      log.remove(RECORD, changed.collection().element(ALL));
    }
  }

  @Override
  public StoredRecord outline(Key key) {
    var found = outlines.isUnused() ? null : outlines.find(RECORD, key);
    return found == null ? null : RecordCodec.readOutline(found);
  }

  @Override
  public void onOutlined(Key key, StoredRecord record) {
    outlines.put(RECORD, key, RecordCodec.encodeOutline(record));
  }

  /**
   * Called with each change of a record, so that its outline is never that of an earlier one.
   *
   * @param now null if the record is not known
   * @param adds whether a further outline may displace others
   */
  void putOutline(Key key, StoredRecord now, boolean adds) {
    onChanged(counter(key));
    if (now != null && now.valueBytes() > (key.isElement() ? StoredOutlines.ABOVE_BYTES : Outlines.SMALL_BYTES)
        && (adds || outlines.find(RECORD, key) != null)) {
      onOutlined(key, now);
    } else if (!outlines.isUnused()) {
      outlines.remove(RECORD, key);
    }
  }

  void removeSlot(int slot) {
    IntStream.range(0, COUNTERS).forEach(this::onChanged);
    log.removeSlot(slot);
    outlines.removeSlot(slot);
  }

  void clear() {
    IntStream.range(0, COUNTERS).forEach(this::onChanged);
    log.clear();
    outlines.clear();
  }

  /** The bytes if they are small enough for the cache, else null. So a run does not hold a large value twice. */
  static byte[] ifSmall(byte[] onDisk) {
    return onDisk == null || onDisk.length > HotLog.LARGEST_BYTES ? null : onDisk;
  }
}
