package dev.torc.engine.store;

import dev.torc.cluster.key.Slot;
import dev.torc.cluster.migration.FormerState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.wire.HintCodec;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.Salvage;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintTally;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.TornRange;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Copies the readable data of a shard from a database that was set aside. It works slot by slot, a limited number of
 * entries at a time, between batches. Records are merged like those from another replica. Acceptors' states and hints
 * are merged into the current ones.
 *
 * <p>
 * When a slot is read, it is marked as whole unless it lacks data. A slot that lacks data catches up with the other
 * replicas. Until then nothing is reaped from the slot, because the old database could bring a reaped key back.
 *
 * <p>
 * If the database is opened again, the current slot starts from its beginning, because writes that were not synced may
 * be lost.
 */
final class SalvageRun {
  private final Database database;
  private final RocksReplicaStore store;
  private final StepRun run;
  private final int shard;
  private final int shards;
  private final ArrayDeque<TornRange> ranges = new ArrayDeque<>();
  private int slot = Slot.COUNT;
  private int opening = -1;
  private boolean isCatchingUp;
  private boolean lacksPromises;
  private boolean isTorn;
  /** Owners of hints that could not be read. */
  private final TreeSet<NodeId> missed = new TreeSet<>();

  SalvageRun(Database database, RocksReplicaStore store, StepRun run, int shard, int shards) {
    this.database = database;
    this.store = store;
    this.run = run;
    this.shard = shard;
    this.shards = shards;
  }

  /**
   * Copies about {@code looks} entries. Called within the gate.
   *
   * @return false if nothing is left to copy, or if copying is not possible now
   */
  boolean onTurn(Tables tables, int looks) {
    var salvage = database.salvage();
    if (salvage == null || salvage.tables() == null || database.refusal() != null) {
      return false;
    }
    try {
      return goOn(tables, salvage, looks);
    } catch (RocksDBException notNow) {
      opening = -1;
      return false;
    } finally {
      run.clear();
    }
  }

  private boolean goOn(Tables tables, Salvage salvage, int looks) throws RocksDBException {
    if (opening != database.opening()) {
      opening = database.opening();
      seek(shard, salvage);
    }
    int left = looks;
    while (slot < Slot.COUNT && left > 0) {
      left -= 1 + readOn(tables, salvage, left);
      if (ranges.isEmpty()) {
        end(tables, salvage);
        seek(slot + shards, salvage);
      }
    }
    return slot < Slot.COUNT;
  }

  /** Moves to the next slot that waits for salvage. */
  private void seek(int from, Salvage salvage) {
    slot = from;
    while (slot < Slot.COUNT && !database.book().awaitsSalvage(slot)) {
      slot += shards;
    }
    ranges.clear();
    if (slot < Slot.COUNT) {
      begin(salvage);
    }
  }

  private void begin(Salvage salvage) {
    ranges.addAll(TornRange.of(Table.RECORDS, new byte[0], slot));
    ranges.addAll(TornRange.of(Table.ACCEPTORS, new byte[0], slot));
    for (var owner : salvage.owners()) {
      ranges.addAll(TornRange.of(Table.HINTS, HintKey.of(owner), slot));
    }
    var was = salvage.book().wholeness(slot);
    isCatchingUp = !salvage.isTrusted() || was.isCatchingUp();
    lacksPromises = !salvage.isTrusted() || was.lacksPromises();
    isTorn = false;
    missed.clear();
  }

  /** The number of entries that were read. */
  private int readOn(Tables tables, Salvage salvage, int limit) throws RocksDBException {
    var range = ranges.getFirst();
    var entries = range.read(salvage.tables(), limit);
    switch (range.table()) {
      case RECORDS -> takeRecords(range, entries, salvage);
      case ACCEPTORS -> takeAcceptors(range, entries, tables);
      case HINTS -> takeHints(range, entries, tables);
      case EXPIRY, META, HINT_AGES, LEFTOVERS, ORDER, SUMMARIES, OTHER_KEYS, JOURNAL, LEDGER ->
        throw new IllegalStateException("this table is not salvaged: " + range.table());
    }
    if (range.isDone()) {
      isTorn |= range.isTorn();
      isCatchingUp |= range.isTorn() && range.table() == Table.RECORDS;
      lacksPromises |= range.isTorn() && range.table() == Table.ACCEPTORS;
      if (range.isTorn() && range.table() == Table.HINTS) {
        missed.add(HintKey.owner(range.prefix()));
      }
      ranges.removeFirst();
    }
    return entries.size();
  }

  private void takeRecords(TornRange range, List<TornRange.Entry> entries, Salvage salvage) throws RocksDBException {
    var merges = new ArrayList<StoreStep>(entries.size());
    for (var entry : entries) {
      try {
        merges.add(new StoreStep.Merge(DiskKey.parse(entry.key(), 0), RecordCodec.decode(entry.value())));
      } catch (MalformedException damaged) {
        range.onTorn();
      }
    }
    for (var answer : store.performBackground(merges, database.now())) {
      if (!(answer.content() instanceof StoreAnswer.Merged)) {
        throw new RocksDBException("a salvaged record cannot be merged into the database: " + answer);
      }
    }
    salvage.onRecords(merges.size());
  }

  private void takeAcceptors(TornRange range, List<TornRange.Entry> entries, Tables tables) throws RocksDBException {
    for (var entry : entries) {
      try {
        database.formerStates().add(DiskKey.parse(entry.key(), 0), FormerState.decode(entry.value()), tables);
      } catch (MalformedException damaged) {
        range.onTorn();
      }
    }
  }

  private void takeHints(TornRange range, List<TornRange.Entry> entries, Tables tables) throws RocksDBException {
    for (var entry : entries) {
      try {
        run.add(HintKey.owner(entry.key()), HintKey.key(entry.key()), HintCodec.decode(entry.value()), tables);
      } catch (MalformedException damaged) {
        range.onTorn();
      }
    }
  }

  /**
   * Completes a slot after all its readable data was copied. The owners of lost hints are marked as having missed
   * writes, as after any hint that was dropped undelivered.
   */
  private void end(Tables tables, Salvage salvage) throws RocksDBException {
    var book = database.book();
    var wholeness = book.salvaged(slot, isCatchingUp, lacksPromises);
    try (var batch = new WriteBatch()) {
      SlotBook.write(tables, batch, slot, wholeness);
      for (var owner : missed) {
        tables.put(batch, Table.META, HintTally.key(shard, owner), tally(tables, owner).toBytes());
      }
      database.write(tables, batch, false);
    }
    missed.forEach(owner -> tables.hints().put(shard, owner, tally(tables, owner)));
    book.onWholeness(slot, wholeness);
    if (isTorn) {
      salvage.onTorn(!missed.isEmpty());
    }
  }

  private HintTally.Part tally(Tables tables, NodeId owner) {
    return tables.hints().part(shard, owner).plus(0, 0, database.now().wallMillis());
  }
}
