package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.Batches;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** The summaries of collections after an upgrade, and after the disk has lost or changed records. */
class SummaryDiskTest {
  private static final Key KEY = Batches.key("collection");
  private static final Key OUTSIDE = Key.of(3, Bytes.of("outside"));
  private static final int LARGE = 7_000;

  @TempDir
  private Path directory;

  @Test
  void theTableAppearsWithFormatThreeAndIsKeptUpEverAfter() {
    try (var database = ofFormatTwo()) {
      new Batches(Scratch.store(database, 1)).add(KEY, ValueType.SET, 0, 50);
      assertThat(hasTable(database)).isFalse();
    }
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      new Batches(Scratch.store(database, 1)).add(KEY, ValueType.SET, 50, 60);
      assertThat(hasTable(database)).isTrue();
    }
    try (var database = ofFormatTwo()) {
      new Batches(Scratch.store(database, 1)).add(KEY, ValueType.SET, 60, 70);
    }
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      assertHas(Scratch.store(database, 1), 70);
    }
  }

  @Test
  void aLargeCollectionOfFormatTwoIsCountedInPartsWhileItIsWritten() {
    try (var database = ofFormatTwo()) {
      var before = new Batches(Scratch.store(database, 1));
      before.add(KEY, ValueType.SET, 0, LARGE);
      database.onFormat(Format.CURRENT);
      var store = Scratch.store(database, 1);
      assertThat(Scratch.one(store, new StoreStep.Look(KEY, Selected.NONE))).isInstanceOfSatisfying(
          StoreAnswer.Failed.class, failed -> assertThat(failed.cause()).isEqualTo(StoreAnswer.Cause.COUNTING));
      Scratch.one(store, new StoreStep.Put(KEY, Content.of(CollectionState.of(ValueType.SET)), Causality.BLIND, 0,
          SiblingLimits.NONE, IntStream.range(0, 100)
              .mapToObj(i -> new ElementWrite(Batches.id(ValueType.SET, i), Content.TOMBSTONE)).toList()));
      assertHas(store, LARGE - 100);
    }
  }

  @Test
  void collectionsAndKeysOfFormatTwoAreReadInTheBackground() {
    try (var database = ofFormatTwo()) {
      var before = new Batches(Scratch.store(database, 1));
      List.of(KEY, OUTSIDE).forEach(key -> before.add(key, ValueType.SET, 0, LARGE));
      database.onFormat(Format.CURRENT);
      var store = Scratch.store(database, 1);
      Rot.readAll(store);
      new Batches(store).sweep();
    }
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      assertHas(store, LARGE);
      assertThat(Scratch.one(store, new StoreStep.Scan(3, SlotRange.ALL, ScanPoint.START, 10)))
          .isEqualTo(new StoreAnswer.Page(List.of(OUTSIDE), ScanPoint.END));
    }
  }

  @Test
  void salvagedCollectionsHaveTheirSummaries() {
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var batches = new Batches(Scratch.store(database, 1));
      batches.add(KEY, ValueType.SET, 0, 300);
      batches.delete(KEY);
      batches.add(KEY, ValueType.SET, 250, 400);
    }
    RocksEngine.setAside(directory, "then");
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      Rot.readAll(store);
      assertHas(store, 150);
    }
  }

  @Test
  void aSlotThatHasChangedOnDiskIsCountedAgain() throws RocksDBException {
    try (var database = Scratch.database(directory, Scratch.BOOT); var batch = new WriteBatch()) {
      var store = Scratch.store(database, 1);
      new Batches(store).add(KEY, ValueType.SET, 0, 300);
      var tables = database.enter();
      tables.delete(batch, Table.RECORDS, DiskKey.of(KEY.element(Batches.id(ValueType.SET, 7))));
      tables.write(batch);
      database.leave();
      store.beginCheck();
      Rot.readAll(store);
      assertHas(store, 299);
    }
  }

  @Test
  void aSlotThatWasGivenAwayLeavesNoRow() {
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      new Batches(store).add(KEY, ValueType.SET, 0, 300);
      var slot = new SlotStep.Records(new SlotRange(KEY.slot(), KEY.slot()), ScanPoint.START, 1 << 20);
      for (var kept : ((SlotAnswer.Records) Scratch.one(store, slot)).records()) {
        Scratch.one(store, new ReapStep.Release(kept.key(), RecordCodec.decode(kept.record().array())));
      }
      assertThat(List.of(Table.SUMMARIES, Table.ORDER)).allMatch(table -> Scratch.isEmpty(database, table));
    }
  }

  /** The summary must be that of the listed elements. */
  private static void assertHas(ReplicaStore store, int count) {
    var seen = new Batches(store).look(KEY, new Selected.Page(ValueType.SET, 0, 2 * LARGE));
    var listed = Summary.NONE;
    for (var element : seen.record().elements()) {
      listed = listed.changing(element.id(), StoredRecord.EMPTY, element.record(), seen.record().deleted(0));
    }
    assertThat(seen.summary()).isEqualTo(listed).extracting(Summary::count).isEqualTo((long) count);
  }

  private Database ofFormatTwo() {
    return Database.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1));
  }

  private static boolean hasTable(Database database) {
    try {
      return database.enter().has(Table.SUMMARIES);
    } finally {
      database.leave();
    }
  }
}
