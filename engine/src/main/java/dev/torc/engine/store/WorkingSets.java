package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/** All that one run of steps touches: a {@link WorkingSet} for each kind of value, and how each kind is stored. */
final class WorkingSets {
  /** A node holds one hint for each owner and key. */
  record HintId(NodeId owner, Key key) {}

  final WorkingSet<Key, StoredRecord> records;
  final WorkingSet<HintId, Hint> hints;
  /** By owner, the wall time at which the run dropped a hint that was not delivered. */
  final Map<NodeId, Long> missedMillis = new HashMap<>();
  /** What the run logs. */
  final List<Change> changes = new ArrayList<>();

  WorkingSets(HotRecords hot, StoreMeters meters, Damage damage) {
    records = new WorkingSet<>(new Records(hot, meters), meters, damage);
    hints = new WorkingSet<>(new Hints(), meters, damage);
  }

  void clear() {
    records.clear();
    hints.clear();
    changes.clear();
    missedMillis.clear();
  }

  boolean hasRoom() {
    return records.hasRoom() && hints.hasRoom();
  }

  void keepHot() {
    records.keepHot();
  }

  void discard() {
    records.discard();
    hints.discard();
    changes.clear();
    missedMillis.clear();
  }

  private record Records(HotRecords hot, StoreMeters meters) implements WorkingSet.Backing<Key, StoredRecord> {
    @Override
    public String kind() {
      return "a record";
    }

    @Override
    public Key key(Key id) {
      return id;
    }

    @Override
    public StoredRecord record(StoredRecord value) {
      return value;
    }

    @Override
    public StoredRecord with(StoredRecord value, StoredRecord other) {
      return other;
    }

    @Override
    public StoredRecord cached(Key id) {
      var cached = hot.record(id);
      if (cached != null) {
        meters.hotHits.add(hot.hits(1));
      }
      return cached;
    }

    @Override
    public byte[] read(Tables tables, Key id) throws RocksDBException {
      if (!hot.mayHave(id)) {
        meters.hotHits.increment();
        return null;
      }
      meters.hotMisses.increment();
      var found = meters.reads.record(tables, id);
      // The cache also holds that an element is absent, because the write of a new one follows its read.
      return found == null && id.isElement() ? RecordCache.ABSENT.array() : found;
    }

    @Override
    public StoredRecord decode(byte[] onDisk) {
      return onDisk == null ? StoredRecord.EMPTY : RecordCodec.decode(onDisk);
    }

    @Override
    public void cache(Key id, byte[] onDisk) {
      hot.putRecord(id, onDisk);
    }

    @Override
    public StoredRecord outline(Tables tables, Key id, Predicate<StoredRecord> isEnough) throws RocksDBException {
      var cached = hot.outline(id);
      var outline = cached == null && tables.has(Table.OUTLINES) && hot.mayHave(id)
          ? StoredOutlines.find(tables, id)
          : cached;
      if (outline == null || !isEnough.test(outline)) {
        return null;
      }
      (cached == null ? meters.hotMisses : meters.hotHits).increment();
      return outline;
    }

    @Override
    public void cacheOutline(Key id, StoredRecord now, boolean adds) {
      hot.putOutline(id, now, adds);
    }
  }

  /** Hints have no cache: most are written and delivered without a read in between. */
  private record Hints() implements WorkingSet.Backing<HintId, Hint> {
    @Override
    public String kind() {
      return "a hint";
    }

    @Override
    public Key key(HintId id) {
      return id.key();
    }

    @Override
    public StoredRecord record(Hint value) {
      return value.record();
    }

    @Override
    public Hint with(Hint value, StoredRecord other) {
      return value.holding(other);
    }

    @Override
    public Hint cached(HintId id) {
      return null;
    }

    @Override
    public byte[] read(Tables tables, HintId id) throws RocksDBException {
      return tables.hint(HintKey.of(id.owner(), id.key()));
    }

    @Override
    public Hint decode(byte[] onDisk) {
      return onDisk == null ? Hint.NONE : HintCodec.decode(onDisk);
    }

    @Override
    public void cache(HintId id, byte[] onDisk) {}
  }
}
