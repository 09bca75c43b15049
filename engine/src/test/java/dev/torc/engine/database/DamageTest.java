package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.cluster.repair.migration.FormerStateBytes;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.store.HotRecords;
import dev.torc.engine.store.OwedSync;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.store.StepRun;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.MalformedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/** Damage on the disk is detected, and the readable records are copied, without help from other replicas. */
@Tag("system")
class DamageTest {
  private static final int KEYS = Rot.KEYS;

  @TempDir
  private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBlockThatFailsItsChecksumCostsWhatIsInItAndNoMore(boolean isCompacted) throws Exception {
    var values = Rot.fill(directory);
    if (isCompacted) {
      Rot.compact(directory);
    }
    assertThat(Rot.damage(directory, Table.RECORDS) > 0).isEqualTo(isCompacted);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      var before = actors(store);
      var unreadable = new TreeSet<Integer>();
      for (int i = 0; i < KEYS; i++) {
        if (Scratch.one(store, Scratch.fetch("k" + i)) instanceof StoreAnswer.Failed) {
          unreadable.add(i);
        }
      }
      assertThat(unreadable).hasSizeBetween(1, 100);
      assertThat(database.damage().isFound()).isTrue();
      heal(database, store);
      for (int i = 0; i < KEYS; i++) {
        assertThat(Scratch.read(store, "k" + i)).isEqualTo(unreadable.contains(i) ? null : values[i]);
        if (unreadable.contains(i)) {
          assertThat(database.book().wholeness(Rot.slot("k" + i))).isEqualTo(new Wholeness(2, true, true));
        }
      }
      assertThat(lacking(database)).isLessThan(Slot.COUNT / 20);
      assertThat(directory.resolve("torc.salvage")).exists();
      Rot.complete(database, store);
      assertThat(actors(store)).doesNotContainAnyElementsOf(before);
      assertThat(Scratch.write(store, "new", "v").dot().actor()).isEqualTo(store.actor(Rot.slot("new")));
    }
    assertThat(asides()).hasSize(1);
    assertThat(directory.resolve("torc.salvage")).doesNotExist();
  }

  /**
   * A write supersedes the record on its replica, so it must not treat an unreadable record as absent. This holds
   * whatever else is in the batch.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 7, 64})
  void aWriteOverARecordThatCannotBeReadIsRefused(int stepsInABatch) throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      int refused = 0;
      for (int i = 0; i < KEYS; i += stepsInABatch) {
        var steps = new ArrayList<StoreStep>();
        for (int j = i; j < Math.min(KEYS, i + stepsInABatch); j++) {
          steps.add(Scratch.put("k" + j, "new"));
        }
        for (var answer : store.perform(steps, Scratch.NOW)) {
          if (answer instanceof StoreAnswer.Stored stored) {
            assertThat(stored.before().isLive()).isTrue();
          } else {
            assertThat(answer).isInstanceOf(StoreAnswer.Failed.class);
            refused++;
          }
        }
      }
      assertThat(refused).isBetween(1, 100);
      assertThat(database.damage().isFound()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOldDirectoryMayBeRemovedOnlyIfAllItsDataWasReadOrFetched(boolean isLossAccepted) throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      heal(database, store);
      var aside = database.salvage().databases().getFirst();
      if (isLossAccepted) {
        Rot.acceptLoss(database, store);
      }
      Rot.complete(database, store);
      assertThat(database.salvage()).isNull();
      assertThat(aside.isIncomplete()).isEqualTo(isLossAccepted);
    }
  }

  @Test
  void theCheckNoticesWhatNobodyReads() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Scratch.one(store, Scratch.fetch("not there"));
      assertThat(database.damage().isFound()).isFalse();
      Rot.readAll(store);
      store.beginCheck();
      Rot.readAll(store);
      assertThat(database.damage().isFound()).isTrue();
    }
  }

  @Test
  void theStatesOfAFormerReleaseAreKeptWhereTheyCanBeRead() throws Exception {
    var states = new TreeMap<Key, byte[]>();
    for (int i = 0; i < KEYS; i++) {
      states.put(Key.of(Bytes.of("k" + i)), FormerStateBytes.accepted(5, Scratch.foreign("v" + i, i)).encode().array());
    }
    try (var database = Scratch.database(directory, BOOT)) {
      Scratch.leave(database, states);
    }
    Rot.damage(directory, Table.ACCEPTORS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      states.keySet().forEach(key -> Scratch.one(store, new MigrationStep.Advance(key, FormerState.NONE.encode())));
      assertThat(database.damage().isFound()).isTrue();
      heal(database, store);
      var whole = states.keySet().stream().filter(key -> database.book().wholeness(key.slot()).isWhole()).toList();
      assertThat(KEYS - whole.size()).isBetween(1, KEYS / 10);
      assertThat(whole).allSatisfy(key -> assertThat(Scratch.one(store, new StoreStep.Look(key, Selected.NONE)))
          .isEqualTo(StoreAnswer.Failed.UNSETTLED));
    }
  }

  @Test
  void aWriteThatDamageStopsIsHealedAndWhatWasWrittenBeforeIsTrusted() throws Exception {
    var values = Rot.fill(directory);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.fail(new RocksDBException("block checksum mismatch",
          new Status(Status.Code.Corruption, Status.SubCode.None, "block checksum mismatch")));
      assertThat(Scratch.one(store, Scratch.put("k1", "new"))).isInstanceOf(StoreAnswer.Failed.class);
      heal(database, store);
      assertThat(database.book().isCatchingUp()).isFalse();
      assertThat(Scratch.read(store, "k1")).isEqualTo(values[1]);
    }
  }

  @Test
  void aReplicaWhoseLedgerHasADamagedRowLacksItsPromisesAfterTheHealing() throws Exception {
    var values = Rot.fill(directory);
    try (var database = Scratch.database(directory, BOOT); var batch = new WriteBatch()) {
      var store = Scratch.store(database, 2);
      database.write(tables -> {
        tables.put(batch, Table.LEDGER, new byte[] {'b'}, new byte[] {2});
        tables.write(batch);
      });
      database.fail(new RocksDBException("block checksum mismatch",
          new Status(Status.Code.Corruption, Status.SubCode.None, "block checksum mismatch")));
      heal(database, store);
      assertThat(database.book().wholeness(Rot.slot("k1"))).matches(it -> it.lacksPromises() && it.hasForgotten());
      assertThat(Scratch.read(store, "k1")).isEqualTo(values[1]);
    }
  }

  /** This is how a run is repeated after its commit has failed. */
  @Test
  void aWriteThatFailedMayHaveBeenDoneThoughItsRecordCanNoLongerBeRead() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      int unreadable = 0;
      while (!(Scratch.one(store, Scratch.fetch("k" + unreadable)) instanceof StoreAnswer.Failed)) {
        unreadable++;
      }
      var run = new StepRun(database, store, new HotRecords(0, 1), null, null, new StoreMeters(),
          new OwedSync(), null);
      var answers = new ArrayList<StoreAnswer>();
      run.perform(List.of(Scratch.put("k" + unreadable, "new")), 0, 1, database.enter(), answers, Cause.COMMIT);
      database.leave();
      assertThat(((StoreAnswer.Failed) answers.getFirst()).cause()).isEqualTo(Cause.COMMIT);
    }
  }

  @Test
  void afterAWriteThatTheDiskRefusedNothingThatIsReadIsTrusted() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      database.fail(new RocksDBException("no more"));
      heal(database, store);
      assertThat(lacking(database)).isEqualTo(Slot.COUNT);
    }
  }

  /**
   * Writes that were acknowledged after the database was set aside are only in the new one. The old one cannot replace
   * them.
   */
  @Test
  void whatIsLostWhileTheOldDatabaseIsReadStaysLost() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      database.onSecond();
      assertThat(database.book().awaiting()).isEqualTo(Slot.COUNT);
      Scratch.write(store, "k1", "new");
      database.fail(new RocksDBException("no more"));
      database.onSecond();
      database.onSecond();
      Rot.readAll(store);
      assertThat(database.book().awaiting()).isZero();
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        assertThat(database.book().wholeness(slot).isCatchingUp()).isTrue();
      }
    }
  }

  @Test
  void withoutRoomForASecondDatabaseTheFirstStays() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    var config = Scratch.config(directory).withLowSpaceBytes(Long.MAX_VALUE / 2);
    try (var database = Database.open(config, Scratch.host(BOOT, 1))) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      assertThat(database.damage().isFound()).isTrue();
      database.onSecond();
      assertThat(database.salvage()).isNull();
      assertThat(database.book().isCatchingUp()).isFalse();
    }
    assertThat(asides()).isEmpty();
  }

  @Test
  void aSecondDamageIsNotHealedByItself() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      heal(database, store);
      Rot.complete(database, store);
      database.damage().note("another record", new MalformedException("no record"));
      database.onSecond();
      database.onSecond();
      assertThat(database.damage().isFound()).isTrue();
      assertThat(database.salvage()).isNull();
    }
    assertThat(asides()).hasSize(1);
  }

  @Test
  void anHourLaterASecondDamageIsHealedToo() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    var now = new AtomicReference<>(Scratch.NOW);
    var host = new EngineHost(now::get, new SplittableRandom(1), Scratch.boot(BOOT), broken -> {});
    try (var database = Database.open(Scratch.config(directory), host)) {
      database.onFormat(Format.CURRENT);
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      heal(database, store);
      database.damage().note("another record", new MalformedException("no record"));
      database.onSecond();
      assertThat(database.damage().isFound()).isTrue();
      now.set(Scratch.NOW.plus(3_600_000));
      heal(database, store);
    }
    assertThat(asides()).hasSize(2);
  }

  /** Does the work of the disk's thread and of the shard's thread. */
  private static void heal(Database database, RocksReplicaStore store) {
    database.onSecond();
    assertThat(database.damage().isFound()).isFalse();
    assertThat(database.refusal()).isNull();
    assertThat(database.book().awaiting()).isEqualTo(Slot.COUNT);
    assertThat(Scratch.one(store, Scratch.fetch("k1"))).isInstanceOf(StoreAnswer.CatchingUp.class);
    database.onSecond();
    Rot.readAll(store);
    assertThat(database.book().awaiting()).isZero();
    database.onSecond();
    assertThat(database.salvage() != null).isEqualTo(!database.book().needingProof().isEmpty());
  }

  private static TreeSet<Long> actors(RocksReplicaStore store) {
    var actors = new TreeSet<Long>();
    for (int i = 0; i < KEYS; i++) {
      actors.add(store.actor(Rot.slot("k" + i)));
    }
    return actors;
  }

  private static int lacking(Database database) {
    int lacking = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      lacking += database.book().wholeness(slot).isWhole() ? 0 : 1;
    }
    return lacking;
  }

  private List<Path> asides() throws Exception {
    var asides = new ArrayList<Path>();
    try (var found = Files.newDirectoryStream(directory, Tables.DIRECTORY + ".*")) {
      found.forEach(asides::add);
    }
    return asides;
  }
}
