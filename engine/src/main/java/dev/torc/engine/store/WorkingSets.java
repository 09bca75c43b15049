package dev.torc.engine.store;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.Hint;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.wire.HintCodec;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.database.Damage;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDBException;

/** All that one run of steps touches: a {@link WorkingSet} for each kind of value, and how each kind is stored. */
final class WorkingSets {
  /** A node holds one hint for each owner and key. */
  record HintId(NodeId owner, Key key) {}

  final WorkingSet<Key, StoredRecord> records;
  final WorkingSet<HintId, Hint> hints;
  /** By owner, the wall time at which the run dropped a hint that was not delivered. */
  final Map<NodeId, Long> missedMillis = new HashMap<>();

  WorkingSets(HotRecords hot, StoreMeters meters, Damage damage) {
    records = new WorkingSet<>(new Records(hot, meters), meters, damage);
    hints = new WorkingSet<>(new Hints(), meters, damage);
  }

  void clear() {
    records.clear();
    hints.clear();
    missedMillis.clear();
  }

  void read(Tables tables) {
    read(tables, 1, 1, Long.MAX_VALUE);
  }

  /**
   * @param first step of the run, whose values are all read
   * @param mostBytes of records; beyond it, not even those of the first step are read
   */
  void read(Tables tables, StoreStep first, long mostBytes) {
    int least = first instanceof HintStep.OnKey step ? step.owners().size() * (1 + step.elements().size()) : 1;
    read(tables, first instanceof StoreStep.OnKey step ? 1 + step.elements().size() : 1, least, mostBytes);
  }

  private void read(Tables tables, int leastRecords, int leastHints, long mostBytes) {
    records.read(tables, leastRecords, mostBytes);
    hints.read(tables, leastHints);
  }

  void keepHot() {
    records.keepHot();
  }

  void discard() {
    records.discard();
    hints.discard();
    missedMillis.clear();
  }

  /** The hints that the step concerns, in the order of their owners. That of the key comes before its elements. */
  List<WorkingSet.Entry<HintId, Hint>> hints(HintStep.OnKey step) {
    var entries = new ArrayList<WorkingSet.Entry<HintId, Hint>>(step.owners().size());
    for (var owner : step.owners()) {
      entries.add(hint(owner, step.key()));
      step.elements().forEach(id -> entries.add(hint(owner, step.key().element(id))));
    }
    return entries;
  }

  WorkingSet.Entry<HintId, Hint> hint(NodeId owner, Key key) {
    return hints.gather(new HintId(owner, key));
  }

  private record Records(HotRecords hot, StoreMeters meters) implements WorkingSet.Backing<Key, StoredRecord> {
    @Override
    public String kind() {
      return "a record";
    }

    @Override
    public int slot(Key id) {
      return id.slot();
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
    public WorkingSet.Outline<StoredRecord> outline(Key id) {
      var outline = hot.outline(id);
      if (outline != null) {
        meters.hotHits.increment();
      }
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
    public int slot(HintId id) {
      return id.key().slot();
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
