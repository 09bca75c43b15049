package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.slot.Expiries;
import dev.torc.engine.slot.HashForest;
import dev.torc.engine.slot.SlotCounts;
import dev.torc.engine.slot.SlotExpiries;
import dev.torc.engine.slot.SlotFigures;
import dev.torc.engine.slot.SlotFindings;
import dev.torc.engine.slot.SlotKnowledge;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.binary.MalformedException;
import java.util.function.IntPredicate;
import org.rocksdb.RocksDBException;

/**
 * Maintains the number of keys, the hash trees and the {@link RecordFilter} of a shard's slots. Each committed write
 * updates them. After an unclean stop, and at regular checks, they are computed again from all records, a limited
 * number at a time, between batches.
 *
 * <p>
 * While a slot is being read, a write to it needs care. If its key was read already, the write updates the figures so
 * far. If not, the reading will find the new record.
 *
 * <p>
 * A slot that cannot be read is reported and skipped. Its figures cover only the readable records, and so differ from
 * those of the other replicas.
 */
public final class SlotRebuild {
  private static final long BYTES = 4 << 20;
  private static final IntPredicate NONE = slot -> false;

  private final SlotKnowledge known;
  private final SlotCounts counts;
  private final SlotExpiries expiries;
  private final HashForest forest;
  private final SlotFindings findings;
  private final RecordFilter filter;
  private final int shard;
  private final int shards;
  private final SlotFigures soFar = new SlotFigures();
  private ReplicaCounts partition;
  private ScanPoint next;
  /** The slots that are read although their figures are known. */
  private IntPredicate checked = NONE;

  SlotRebuild(SlotKnowledge slots, SlotFindings findings, RecordFilter filter, int shard, int shards) {
    this.filter = filter;
    this.known = slots;
    this.counts = slots.counts();
    this.expiries = slots.expiries();
    this.forest = slots.forest();
    this.findings = findings;
    this.partition = forest.counts();
    this.shard = shard;
    this.shards = shards;
    this.next = new ScanPoint(shard, 0);
  }

  /** Starts to read all slots without counts or trees, after the database was opened. */
  void begin(boolean isEmpty) {
    filter.clear();
    for (int slot = shard; slot < Slot.COUNT && isEmpty; slot += shards) {
      filter.onEmpty(slot);
    }
    restart(NONE);
  }

  /** Starts to read all slots, unless a reading is in progress. */
  public void beginCheck() {
    check(slot -> true);
  }

  /** The same for the slots whose filter is stale, or missing although it would be useful. */
  void renewFilters() {
    boolean areFew = !filter.covers(shard) && counts.sum(SlotRange.ALL) < filter.capacity();
    check(slot -> filter.covers(slot) ? filter.isStale(slot) : areFew);
  }

  private void check(IntPredicate slots) {
    skipKnown();
    if (isDone()) {
      restart(slots);
    }
  }

  /** If keys have another N than before, all trees are built again. */
  void partitionBy(ReplicaCounts replicas) {
    if (replicas != partition) {
      for (int slot = shard; slot < Slot.COUNT; slot += shards) {
        forest.clear(slot);
      }
      restart(NONE);
    }
    partition = replicas;
  }

  public boolean isDone() { return next.isEnd(); }

  /** Called after the commit of a changed record. */
  void onChanged(Key key, StoredRecord before, StoredRecord now) {
    if (now.isEmpty()) {
      filter.onRemoved(key);
    }
    int delta = valuesIn(now) - valuesIn(before);
    long difference = RecordHash.of(key, before) ^ RecordHash.of(key, now);
    int replicas = partition.of(key);
    var expiring = Expiries.change(before, now);
    if (counts.isCounted(key.slot())) {
      known.databases().add(key.database(), key.slot(), delta, expiring);
    }
    if (delta != 0 && counts.isCounted(key.slot())) {
      counts.add(key.slot(), delta);
    }
    expiries.add(key.slot(), expiring);
    if (forest.isBuilt(key.slot())) {
      forest.change(replicas, TreeNodes.leaf(key), difference);
    }
    if (key.slot() == next.slot() && next.isBehind(key)) {
      soFar.add(delta, replicas, TreeNodes.leaf(key), difference);
      soFar.add(key.database(), delta, expiring);
    }
  }

  /** Reads about {@code looks} records. */
  public void onIdle(Tables tables, int looks) throws RocksDBException {
    skipKnown();
    if (isDone()) {
      return;
    }
    var budget = new Budget(looks, BYTES);
    try (var records = tables.keys(Table.RECORDS, ScanPoint.END, budget)) {
      do {
        readSlot(records);
      } while (!isDone() && !budget.isSpent());
    } catch (RocksDBException | MalformedException unreadable) {
      passOver(unreadable);
    }
  }

  private void readSlot(KeyCursor records) throws RocksDBException {
    for (records.seek(next); records.isValid() && records.point().slot() == next.slot(); records.next()) {
      add(records.key(), RecordCodec.decode(records.value()));
    }
    if (records.point().slot() == next.slot()) {
      next = records.point();
    }
    finishSlotsBefore(records.point().slot());
  }

  private void add(Key key, StoredRecord record) {
    filter.onRead(key);
    int values = valuesIn(record);
    soFar.add(values, partition.of(key), TreeNodes.leaf(key), RecordHash.of(key, record));
    soFar.add(key.database(), values, Expiries.change(StoredRecord.EMPTY, record));
  }

  /** 0 for a record that is empty or deleted, else 1. */
  private static int valuesIn(StoredRecord record) {
    return record.siblings().isEmpty() || record.ranked().getLast().content().isTombstone() ? 0 : 1;
  }

  private void passOver(Exception unreadable) {
    int slot = next.slot();
    findings.onUnreadable(slot, unreadable);
    if (isKnown(slot)) {
      forest.onBuilt(slot, false);
    } else {
      soFar.store(slot, false, known);
    }
    advance();
    skipKnown();
  }

  private void finishSlotsBefore(int slot) {
    while (!isDone() && next.slot() < slot) {
      finishSlot();
    }
  }

  private void finishSlot() {
    int slot = next.slot();
    boolean hasChanged = isKnown(slot) && !soFar.equals(slot, known);
    // The figures are stored first. A listener that learns of the difference reads the trees to find it.
    soFar.store(slot, true, known);
    filter.onWhollyRead(slot);
    if (hasChanged) {
      findings.onDifference(slot);
    }
    advance();
    skipKnown();
  }

  private void skipKnown() {
    while (!isDone() && next.position() == 0 && isKnown(next.slot()) && !checked.test(next.slot())) {
      advance();
    }
  }

  private boolean isKnown(int slot) {
    return counts.isCounted(slot) && forest.isBuilt(slot);
  }

  private void advance() {
    int following = next.slot() + shards;
    next = following >= Slot.COUNT ? ScanPoint.END : new ScanPoint(following, 0);
    soFar.clear();
    filter.beginReading(following);
  }

  private void restart(IntPredicate slots) {
    next = new ScanPoint(shard, 0);
    checked = slots;
    soFar.clear();
    filter.beginReading(shard);
  }
}
