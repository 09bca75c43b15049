package dev.torc.engine.store;

import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.StoreMeters;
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
 * The values of one kind that one run of steps touches, each held once. A run gathers the ids, reads the values,
 * changes them in memory, and commits the changes as one batch. Then it calls {@link #keepHot}, or {@link #discard} if
 * the commit failed.
 *
 * <p>
 * Values are read one by one. RocksDB's {@code multiGetAsList} returns null for a damaged value as well as for an
 * absent one, and saves less than a tenth of the CPU.
 *
 * @param <I> identifies a value
 * @param <V> is immutable, so a step changes a value by replacing it
 */
final class WorkingSet<I, V> {
  /** Reading stops at this size. The values behind it are left to the next run. */
  static final long ENOUGH_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(WorkingSet.class);
  /** A map that a large run has grown is replaced, because clearing it takes time in proportion to its size. */
  private static final int KEPT_ENTRIES = 512;

  /** Where the values of one kind are between two runs: on the disk, and some of them also in a cache. */
  interface Backing<I, V> {
    /** The kind in error texts, such as "a record". */
    String kind();

    int slot(I id);

    /** Null if the cache does not hold the value. */
    V cached(I id);

    /** Null if the disk holds no value. */
    byte[] read(Tables tables, I id) throws RocksDBException;

    /** @param onDisk null: the disk holds no value, and the result is the kind's empty value */
    V decode(byte[] onDisk);

    /** @param onDisk null: the cache must not hold the value */
    void cache(I id, byte[] onDisk);

    /** What the cache knows of a value that it does not hold; null if nothing. */
    default Outline<V> outline(I id) {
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

  /**
   * A value without its large part. It is enough for a step that replaces that part.
   *
   * @param bytes that are missing in {@code value}
   */
  record Outline<V>(V value, long bytes) {}

  /** One value: as it is on the disk, and as the steps so far have changed it. */
  static final class Entry<I, V> {
    final I id;
    /** Null until the value is read. Both stay null if it cannot be read. */
    V before;
    V now;
    /** Size of the value on the disk before the run; 0 if the disk had none, or if the value came from the cache. */
    int bytesBefore;
    /** The size of what {@link #before} lacks, if it is only an outline. */
    long outlinedBytes;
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

    boolean isRead() { return now != null || trouble != null; }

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
  private final List<Entry<I, V>> missing = new ArrayList<>();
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
    missing.clear();
    bytesRead = 0;
  }

  /** The entry of the id, which is added if the run has none yet. */
  Entry<I, V> gather(I id) {
    return gather(id, null);
  }

  /**
   * As {@link #gather(Object)}. If the cache has only an outline that is enough, the value is not read.
   *
   * @param isEnough null if no outline is
   */
  Entry<I, V> gather(I id, Predicate<V> isEnough) {
    var known = byId.get(id);
    if (known != null) {
      return known;
    }
    var entry = new Entry<I, V>(id);
    byId.put(id, entry);
    all.add(entry);
    var cached = backing.cached(id);
    if (cached != null) {
      entry.loaded(cached);
      entry.isHot = true;
      return entry;
    }
    var outline = isEnough == null ? null : backing.outline(id);
    if (outline == null || !isEnough.test(outline.value())) {
      missing.add(entry);
    } else {
      entry.loaded(outline.value());
      entry.isOutlined = true;
      entry.outlinedBytes = outline.bytes();
    }
    return entry;
  }

  /** As {@link #gather(Object)}, for a caller that knows what the disk holds. */
  Entry<I, V> gatherKnown(I id, V onDisk) {
    var entry = new Entry<I, V>(id);
    var known = byId.putIfAbsent(id, entry);
    if (known != null) {
      return known;
    }
    all.add(entry);
    entry.loaded(onDisk);
    entry.isKnown = true;
    return entry;
  }

  /** Whether the run may read further values. */
  boolean hasRoom() {
    return bytesRead < ENOUGH_BYTES;
  }

  /** The entry of the id with its value, or with its trouble. */
  Entry<I, V> get(I id, Tables tables) {
    var entry = gather(id);
    if (!entry.isRead()) {
      read(tables, entry);
    }
    return entry;
  }

  /** In the order in which they were gathered. */
  List<Entry<I, V>> all() {
    return all;
  }

  /**
   * Reads the values that the cache does not hold, up to {@link #ENOUGH_BYTES}.
   *
   * @param least number of values that are read whatever their size, so that the first step can be performed
   */
  void read(Tables tables, int least) {
    read(tables, least, Long.MAX_VALUE);
  }

  /** @param mostBytes ends the reading also before the least number */
  void read(Tables tables, int least, long mostBytes) {
    for (int i = 0; i < missing.size() && (i < least && bytesRead <= mostBytes || bytesRead < ENOUGH_BYTES); i++) {
      read(tables, missing.get(i));
    }
  }

  /**
   * Reads the whole value of an entry that has only an outline.
   *
   * @param always whether it is read whatever the run has read so far
   * @return false if it is left to the next run
   */
  boolean complete(Entry<I, V> entry, Tables tables, boolean always) {
    if (!always && bytesRead >= ENOUGH_BYTES) {
      return false;
    }
    entry.isOutlined = false;
    entry.outlinedBytes = 0;
    entry.loaded(null);
    read(tables, entry);
    return true;
  }

  /** After the commit: the cache gets the values as they are on the disk now. */
  void keepHot() {
    for (int i = 0; i < all.size(); i++) {
      var entry = all.get(i);
      if (entry.now == null || entry.isOutline()) {
        continue;
      }
      if (entry.isHot ? entry.isChanged() : !isPassing && !entry.isPassing) {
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
  private void read(Tables tables, Entry<I, V> entry) {
    try {
      var found = backing.read(tables, entry.id);
      entry.loaded(backing.decode(found));
      entry.onEncoded(found);
      entry.bytesBefore = found == null ? 0 : found.length;
      bytesRead += entry.bytesBefore;
    } catch (RocksDBException | MalformedException cause) {
      meters.failedReads.increment();
      entry.trouble = backing.kind() + " cannot be read: " + EngineException.line(cause);
      int slot = backing.slot(entry.id);
      if (!damage.note(backing.kind() + " of slot " + slot, cause)) {
        LOG.error("{} (slot {})", entry.trouble, slot);
      }
    }
  }
}
