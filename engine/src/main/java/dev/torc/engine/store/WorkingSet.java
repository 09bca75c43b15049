package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values of one kind that one run of steps touches, each held once. A run reads the values, changes them in memory,
 * and commits the changes as one batch. Then it calls {@link #keepHot}, or {@link #discard} if the commit failed.
 *
 * <p>
 * Each value is charged in bytes, for each kind of step. Of a large value the set keeps only the outline, if that is
 * enough for the caller. Once it has no room, it does so for all values. A caller begins no further work then.
 *
 * <p>
 * Values are read one by one. RocksDB's {@code multiGetAsList} returns null for a damaged value as well as for an
 * absent one, and saves less than a tenth of the CPU.
 *
 * @param <I> identifies a value
 * @param <V> is immutable, so a step changes a value by replacing it
 */
final class WorkingSet<I, V> {
  /** For a caller that needs no value. */
  static final Predicate<StoredRecord> ANY_OUTLINE = outline -> true;

  /** For a caller that needs each value. */
  static final Predicate<StoredRecord> NO_OUTLINE = outline -> false;

  static final long ENOUGH_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(WorkingSet.class);
  /** A map that a large run has grown is replaced, because clearing it takes time in proportion to its size. */
  private static final int KEPT_ENTRIES = 512;
  /** The new elements of so large a run are not cached. They would evict the records that clients ask for. */
  private static final int MIN_BULK_ENTRIES = 4_096;

  /** Where the values of one kind are between two runs: on the disk, and some of them also in a cache. */
  interface Backing<I, V> {
    /** The kind in error texts, such as "a record". */
    String kind();

    Key key(I id);

    StoredRecord record(V value);

    V with(V value, StoredRecord other);

    /** Null if the cache does not hold the value. */
    V cached(I id);

    /** Null if the disk holds no value. */
    byte[] read(Tables tables, I id) throws RocksDBException;

    /** @param onDisk null: the disk holds no value, and the result is the kind's empty value */
    V decode(byte[] onDisk);

    /** @param onDisk null: the cache must not hold the value */
    void cache(I id, byte[] onDisk);

    /** An outline that is known without a read of the value, and is enough; null if there is none. */
    default V outline(Tables tables, I id, Predicate<StoredRecord> isEnough) throws RocksDBException {
      return null;
    }

    /**
     * Called after each change of a value.
     *
     * @param now null: the cache must not hold an outline
     * @param adds whether the cache may hold one more; if not, it replaces or removes the present one
     */
    default void cacheOutline(I id, V now, boolean adds) {}
  }

  /** One value: as it is on the disk, and as the steps so far have changed it. */
  static final class Entry<I, V> {
    final I id;
    /**
     * Both are null if the value cannot be read. The first may be an outline, and so may the second until it changes.
     */
    V before;
    V now;
    /** Size of the value on the disk before the run; 0 if the disk had none, or if the value came from the cache. */
    int bytesBefore;
    /** Why the value cannot be read; null if it can. */
    String trouble;
    private boolean isHot;
    private boolean isPassing;
    /** Whether the cache was not asked for the value, and so may hold it. */
    private boolean isKnown;
    private boolean isOutlined;
    /** What the cache is to hold after the run. */
    private byte[] toCache;

    private Entry(I id) {
      this.id = id;
    }

    boolean isChanged() { return now != before; }

    /** The cache does not get this value, unless it has it already. */
    void onlyPasses() {
      isPassing = true;
    }

    /** Whether {@link #now} is only an outline. */
    boolean isOutline() { return isOutlined && !isChanged(); }

    /** @param bytes that the commit writes for {@link #now}; null if it deletes the value */
    void onEncoded(byte[] bytes) {
      toCache = HotRecords.ifSmall(bytes);
    }

    private void loaded(V value) {
      before = value;
      now = value;
    }
  }

  private final Backing<I, V> backing;
  private final StoreMeters meters;
  private final Damage damage;
  private boolean isPassing;
  private Map<I, Entry<I, V>> byId = new HashMap<>();
  private final List<Entry<I, V>> all = new ArrayList<>();
  private long bytesRead;

  WorkingSet(Backing<I, V> backing, StoreMeters meters, Damage damage) {
    this.backing = backing;
    this.meters = meters;
    this.damage = damage;
  }

  /**
   * Whether the next runs serve background work. Such a run adds no value to the cache: a repair of millions of records
   * would otherwise evict those that clients ask for.
   */
  void onlyPasses(boolean newIsPassing) {
    isPassing = newIsPassing;
  }

  void clear() {
    if (all.isEmpty()) {
      return;
    }
    if (all.size() > KEPT_ENTRIES) {
      byId = new HashMap<>();
    } else {
      byId.clear();
    }
    all.clear();
    bytesRead = 0;
  }

  /** Null if the run has not read the value. */
  Entry<I, V> find(I id) {
    return byId.get(id);
  }

  /**
   * The entry of the id with its value, or with its trouble.
   *
   * @param isEnough whether the caller can do with this outline. If it changes the value, no outline may be left in it
   */
  Entry<I, V> get(I id, Predicate<StoredRecord> isEnough, Tables tables) {
    var entry = byId.get(id);
    if (entry == null) {
      entry = add(id);
      load(entry, isEnough, tables);
    } else if (entry.isOutline() && !isEnough.test(backing.record(entry.now))) {
      load(entry, NO_OUTLINE, tables);
    }
    return entry;
  }

  /** As {@link #get} with {@link #ANY_OUTLINE}, for a caller that knows what the disk holds. */
  Entry<I, V> getKnown(I id, V onDisk) {
    var entry = byId.get(id);
    if (entry == null) {
      entry = add(id);
      entry.isKnown = true;
      take(entry, onDisk, ANY_OUTLINE);
    }
    return entry;
  }

  private Entry<I, V> add(I id) {
    var entry = new Entry<I, V>(id);
    byId.put(id, entry);
    all.add(entry);
    bytesRead += backing.key(id).bytes().size();
    return entry;
  }

  /** Whether the run may begin further work. Omitted values count too, because reading them has taken time. */
  boolean hasRoom() {
    return bytesRead < ENOUGH_BYTES;
  }

  /** The memory of the values that the entry has brought from the disk or the cache. */
  long heldBytes(Entry<I, V> entry) {
    return entry.now == null || entry.isChanged() ? 0 : backing.record(entry.now).heldBytes();
  }

  /** In the order in which they were read. */
  List<Entry<I, V>> all() {
    return all;
  }

  /** After the commit: the cache gets the values as they are on the disk now. */
  void keepHot() {
    boolean isBulk = all.size() >= MIN_BULK_ENTRIES;
    for (int i = 0; i < all.size(); i++) {
      var entry = all.get(i);
      if (entry.now == null || entry.isOutline()) {
        continue;
      }
      if (entry.isHot ? entry.isChanged() : !isPassing && !entry.isPassing && !(isBulk && entry.isKnown)) {
        backing.cache(entry.id, entry.toCache);
      } else if (entry.isKnown && entry.isChanged()) {
        backing.cache(entry.id, null);
      }
      if (entry.isChanged()) {
        backing.cacheOutline(entry.id, entry.now, !isPassing);
      }
    }
  }

  /** Removes the run's values from this set and from the cache. Required after a failed commit. */
  void discard() {
    for (var entry : all) {
      backing.cache(entry.id, null);
      backing.cacheOutline(entry.id, null, false);
    }
    clear();
  }

  /** A value that cannot be read gets the reason as its trouble. It never counts as absent. */
  @SuppressWarnings("ReferenceEquality")
  private void load(Entry<I, V> entry, Predicate<StoredRecord> isEnough, Tables tables) {
    entry.loaded(null);
    entry.isOutlined = false;
    var cached = backing.cached(entry.id);
    entry.isHot = cached != null;
    try {
      var outline = cached != null || isEnough == NO_OUTLINE ? null : backing.outline(tables, entry.id, isEnough);
      if (outline != null) {
        entry.loaded(outline);
        entry.isOutlined = true;
      } else {
        take(entry, cached != null ? cached : read(entry, tables), isEnough);
      }
    } catch (RocksDBException | MalformedException cause) {
      meters.failedReads.increment();
      entry.trouble = backing.kind() + " cannot be read: " + EngineException.line(cause);
      int slot = backing.key(entry.id).slot();
      if (!damage.note(backing.kind() + " of slot " + slot, cause)) {
        LOG.error("{} (slot {})", entry.trouble, slot);
      }
    }
  }

  private V read(Entry<I, V> entry, Tables tables) throws RocksDBException {
    var found = backing.read(tables, entry.id);
    entry.onEncoded(found);
    entry.bytesBefore = found == null ? 0 : found.length;
    return backing.decode(found);
  }

  /** Charges a value, and keeps it or its outline. */
  private void take(Entry<I, V> entry, V whole, Predicate<StoredRecord> isEnough) {
    var record = backing.record(whole);
    long bytes = record.heldBytes();
    bytesRead += bytes;
    entry.loaded(whole);
    boolean isLarge = bytes > StoredOutlines.ABOVE_BYTES;
    var outline = isLarge || !hasRoom() ? Outlines.of(record, Outlines.SMALL_BYTES) : record;
    if (!Outlines.isWhole(outline) && isEnough.test(outline)) {
      entry.loaded(backing.with(whole, outline));
      entry.isOutlined = true;
      entry.toCache = null;
      if (isLarge && !entry.isKnown) {
        backing.cacheOutline(entry.id, entry.now, !isPassing);
      }
    }
  }
}
