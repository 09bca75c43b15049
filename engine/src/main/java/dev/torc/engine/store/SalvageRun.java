package dev.torc.engine.store;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.database.AsideDatabase;
import dev.torc.engine.database.AsideDatabase.View;
import dev.torc.engine.database.Database;
import dev.torc.engine.database.Salvage;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintTally;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.TornRange;
import dev.torc.protocol.binary.MalformedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Copies the readable data of a shard from the databases that were set aside. It works slot by slot, a limited number
 * of entries at a time, between batches. Records are merged like those from another replica. Acceptors' states and
 * hints are merged into the current ones.
 *
 * <p>
 * A slot is read from the latest database, and from the one before if it was still waiting for that. If all of it can
 * be read, it has kept its writes. Otherwise it may lack any write, and catches up. Until it is read, nothing is reaped
 * from the slot, because an old database could bring a reaped key back.
 *
 * <p>
 * Only certain records are copied. An uncertain one may be the value of a key whose deletion was lost here, and reaped
 * on the other replicas. It is copied only where nothing can replace it: after the operator has accepted the loss of
 * its slot, or if its key has one replica. The same holds where another disk of the node has superseded a database.
 *
 * <p>
 * If the database is opened again, the current slot starts from its beginning, because writes that were not synced may
 * be lost.
 */
final class SalvageRun {
  /** One range of one database, in each view. */
  private record Part(AsideDatabase database, List<TornRange> byView) {}

  /** A part of the current slot that is still to be read. */
  private record Reading(Part part, View view) {
    TornRange range() {
      return part.byView.get(view.ordinal());
    }
  }

  private final Database database;
  private final RocksReplicaStore store;
  private final StepRun run;
  private final int shard;
  private final int shards;

  /** The parts of each database. They only move forwards, so each round over the slots has new ones. */
  private final Map<AsideDatabase, List<Part>> parts = new HashMap<>();

  private final ArrayDeque<Reading> readings = new ArrayDeque<>();
  private int slot = Slot.COUNT;
  private int opening = -1;
  private long acceptedLosses;
  /** Whether the store has begun with the certain records of the latest database. */
  private boolean isShared;
  private boolean isLossAccepted;
  private boolean isCatchingUp;
  private boolean lacksPromises;
  private boolean isTorn;

  /** Owners of hints that could not be read. */
  private final TreeSet<NodeId> missed = new TreeSet<>();

  /** The slots that this turn has read. Their new states are written together. */
  private final Map<Integer, Wholeness> ended = new TreeMap<>();
  private final TreeSet<NodeId> missedInTurn = new TreeSet<>();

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
    if (salvage == null || database.refusalOfAll() != null) {
      return false;
    }
    try {
      return goOn(tables, salvage, looks);
    } catch (IOException | RocksDBException notNow) {
      opening = -1;
      return false;
    } finally {
      ended.clear();
      missedInTurn.clear();
      run.clear();
    }
  }

  private boolean goOn(Tables tables, Salvage salvage, int looks) throws IOException, RocksDBException {
    if (opening != database.opening() || acceptedLosses != database.book().acceptedLosses()) {
      opening = database.opening();
      acceptedLosses = database.book().acceptedLosses();
      isShared = tables.meta(MetaKey.SHARED.bytes()) != null;
      parts.clear();
      seek(shard, salvage);
    }
    // Shared records need no room. Their database gives room only after the salvage.
    if (!isShared && database.refusal() != null) {
      return false;
    }
    int left = looks;
    while (slot < Slot.COUNT && left > 0) {
      left -= readings.isEmpty() ? 0 : readOn(tables, salvage, left);
      if (readings.isEmpty()) {
        left--;
        end(salvage);
        seek(slot + shards, salvage);
      }
    }
    commit(tables);
    return slot < Slot.COUNT;
  }

  /** Moves to the next slot that waits for salvage. */
  private void seek(int from, Salvage salvage) throws RocksDBException {
    slot = from;
    while (slot < Slot.COUNT && !database.book().awaitsSalvage(slot)) {
      slot += shards;
    }
    readings.clear();
    if (slot < Slot.COUNT) {
      begin(salvage);
    }
  }

  private void begin(Salvage salvage) throws RocksDBException {
    isLossAccepted = database.book().isLossAccepted(slot);
    isCatchingUp = false;
    lacksPromises = false;
    isTorn = false;
    missed.clear();
    boolean isCertain = true;
    for (var aside : salvage.databases()) {
      isCertain &= aside.current().orElse(SlotSet.ALL).contains(slot);
      for (var part : parts.computeIfAbsent(aside, SalvageRun::parts)) {
        // A key with few replicas may have been reaped, although this node has never caught up in its slot.
        var table = part.byView.getFirst().table();
        if (!isCertain || aside.current().isPresent() && table == Table.HINTS) {
          add(part, View.REBUILT);
        } else if (!isShared || table != Table.RECORDS || aside != salvage.databases().getFirst()) {
          add(part, View.CERTAIN);
        }
      }
      var book = aside.book().orElse(null);
      if (book == null) {
        isCertain = false;
      } else if (book.awaitsSalvage(slot)) {
        lack(book.salvaged(slot, false, false));
      } else if (aside.hasServed()) {
        // The earlier databases may have what this one has reaped since.
        lack(book.wholeness(slot));
        if (!book.wholeness(slot).lacksPromises()) {
          lacksPromises |= !isCertain;
          return;
        }
        isCertain = false;
      }
    }
    lacksPromises = true;
  }

  private void lack(Wholeness was) {
    isCatchingUp |= was.isCatchingUp();
    lacksPromises |= was.lacksPromises();
  }

  private static List<Part> parts(AsideDatabase aside) {
    var parts = new ArrayList<Part>();
    addParts(aside, Table.RECORDS, new byte[0], parts);
    addParts(aside, Table.ACCEPTORS, new byte[0], parts);
    aside.owners().forEach(owner -> addParts(aside, Table.HINTS, HintKey.of(owner), parts));
    return parts;
  }

  private static void addParts(AsideDatabase aside, Table table, byte[] prefix, List<Part> parts) {
    var views = Stream.of(View.values()).map(view -> TornRange.of(table, prefix)).toList();
    parts.add(new Part(aside, views.stream().map(List::getFirst).toList()));
    parts.add(new Part(aside, views.stream().map(List::getLast).toList()));
  }

  /** Plans to read the part in this view, if its records may be used. */
  private void add(Part part, View view) throws RocksDBException {
    var reading = new Reading(part, view);
    var table = reading.range().table();
    if (view == View.REBUILT && table == Table.HINTS) {
      missed.add(HintKey.owner(reading.range().prefix()));
    }
    if (takesAll(reading) || table == Table.RECORDS && replicaCounts().inUse().contains(1)) {
      reading.range().begin(slot);
      readings.add(reading);
    }
  }

  private boolean takesAll(Reading reading) {
    return reading.view == View.CERTAIN || isLossAccepted;
  }

  private ReplicaCounts replicaCounts() {
    return database.slots().forest().counts();
  }

  /** The number of entries that were read. */
  private int readOn(Tables tables, Salvage salvage, int limit) throws RocksDBException {
    var reading = readings.getFirst();
    var range = reading.range();
    var from = reading.part.database.tables(reading.view, range.table());
    var entries = from.map(it -> range.read(it, limit)).orElse(List.of());
    switch (range.table()) {
      case RECORDS -> takeRecords(reading, entries, salvage);
      case ACCEPTORS -> takeAcceptors(range, entries, tables);
      case HINTS -> takeHints(range, entries, tables);
      default -> throw new IllegalStateException("this table is not salvaged by slots: " + range.table());
    }
    if (from.isEmpty() || range.isDone()) {
      readings.removeFirst();
      if (from.isEmpty() || range.isTorn()) {
        isTorn = true;
        lacksPromises |= range.table() != Table.HINTS;
        if (reading.view != View.VERIFIED) {
          add(reading.part, View.values()[reading.view.ordinal() + 1]);
        }
      }
    }
    return entries.size();
  }

  private void takeRecords(Reading reading, List<TornRange.Entry> entries, Salvage salvage) throws RocksDBException {
    var merges = new ArrayList<StoreStep>(entries.size());
    for (var entry : entries) {
      try {
        var key = DiskKey.parse(entry.key(), 0);
        if (takesAll(reading) || replicaCounts().of(key) == 1) {
          merges.add(new StoreStep.Merge(key, RecordCodec.decode(entry.value())));
        }
      } catch (MalformedException damaged) {
        reading.range().onTorn();
      }
    }
    if (merges.isEmpty()) {
      return;
    }
    for (var answer : store.mergeSalvaged(merges, database.now())) {
      if (!(answer.content() instanceof StoreAnswer.Merged)) {
        throw new RocksDBException("a salvaged record cannot be merged into the database: " + answer);
      }
    }
    salvage.onRecords(merges.size());
  }

  private void takeAcceptors(TornRange range, List<TornRange.Entry> entries, Tables tables) throws RocksDBException {
    for (var entry : entries) {
      try {
        database.formerStates().add(DiskKey.parse(entry.key(), 0), entry.value(), tables);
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

  /** Completes a slot after all its usable data was copied. */
  private void end(Salvage salvage) throws IOException {
    if (isTorn && (isLossAccepted || replicaCounts().inUse().contains(1))) {
      salvage.onOnlyCopyUnread();
    } else if (isLossAccepted || !missed.isEmpty()) {
      salvage.onLostForGood();
    }
    var wholeness = database.book().salvaged(slot, isCatchingUp, lacksPromises);
    ended.put(slot, wholeness.lacksPromises() ? wholeness.forget(wholeness.since(), true) : wholeness);
    missedInTurn.addAll(missed);
    if (isTorn && !isLossAccepted) {
      salvage.onTorn(!missed.isEmpty());
    }
  }

  /**
   * The owners of lost hints are marked as having missed writes, as after any hint that was dropped undelivered. The
   * write needs no sync, because it only survives together with the records before it.
   */
  private void commit(Tables tables) throws RocksDBException {
    if (ended.isEmpty()) {
      return;
    }
    try (var batch = new WriteBatch()) {
      for (var state : ended.entrySet()) {
        SlotBook.write(tables, batch, state.getKey(), state.getValue());
      }
      for (var owner : missedInTurn) {
        tables.put(batch, Table.META, HintTally.key(shard, owner), tally(tables, owner).toBytes());
      }
      database.writeUnsynced(tables, batch);
    }
    missedInTurn.forEach(owner -> tables.hints().put(shard, owner, tally(tables, owner)));
    ended.forEach(database.book()::onWholeness);
  }

  private HintTally.Part tally(Tables tables, NodeId owner) {
    return tables.hints().part(shard, owner).plus(0, 0, database.now().wallMillis());
  }
}
