package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The records of a database that was set aside are copied once, whatever happens meanwhile. */
class SalvageTest {
  @TempDir
  private Path directory;

  @Test
  void aHintIsKeptWithItsAgeAndUntilThenCountsAsHeld() throws Exception {
    var owner = new NodeId(77);
    var record = Scratch.foreign("v", 1);
    Rot.fill(directory);
    try (var database = Scratch.database(directory, BOOT)) {
      Scratch.one(Scratch.store(database, 1), new HintStep.Keep(owner, Key.of(Bytes.of("hint")), record));
    }
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      var later = Scratch.NOW.plus(5_000);
      Rot.readEverything(store);
      database.onSecond();
      assertThat(oldestHint(store, later)).isEqualTo(Scratch.NOW.wallMillis());
      store.perform(List.of(new HintStep.Keep(owner, Key.of(Bytes.of("hint")), Scratch.foreign("w", 2))),
          later);
      Rot.readAll(store);
      Rot.complete(database, store);
      assertThat(database.salvage()).isNull();
      assertThat(oldestHint(store, later)).isEqualTo(Scratch.NOW.wallMillis());
      var listed = (HintAnswer.Listed) Scratch.one(store, new HintStep.ListOldest(0, 10));
      assertThat(listed.hints()).singleElement().satisfies(pending -> {
        assertThat(pending.hint().record().version().covers(record.version())).isTrue();
        assertThat(pending.hint().sinceMillis()).isEqualTo(Scratch.NOW.wallMillis());
      });
    }
  }

  /** A replica that catches up treats an answer as everything that this replica has. */
  @Test
  void ofASlotThatIsNotTakenOverYetNothingIsToldToWhoCatchesUp() throws Exception {
    Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    int slot = Rot.slot("k1");
    var range = new SlotRange(slot, slot);
    var scope = new TreeStep.Scope(new NodeId(9), 0, 0, 0);
    var steps = List.of(new SlotStep.Records(range, new ScanPoint(slot, 0), 100),
        new TreeStep.Compare(scope, SlotSet.ALL, List.of(new TreeStep.Shown(TreeNodes.ROOT, 1))));
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      for (var step : steps) {
        assertThat(Scratch.one(store, step)).isInstanceOfSatisfying(StoreAnswer.Failed.class,
            failed -> assertThat(failed.cause()).isEqualTo(StoreAnswer.Cause.BUSY));
      }
      assertThat(((StoreAnswer.CatchingUp) Scratch.one(store, Scratch.fetch("k1"))).hasLostSynced()).isTrue();
      database.onSecond();
      Rot.readAll(store);
      for (var step : steps) {
        assertThat(Scratch.one(store, step)).isInstanceOf(StoreAnswer.CatchingUp.class);
      }
      assertThat(database.book().awaitsSalvage(slot)).isFalse();
    }
  }

  @Test
  void aSlotIsNotCompleteBeforeWhatIsLeftOfItWasLookedFor() throws Exception {
    Rot.fill(directory);
    Rot.damage(directory, Table.RECORDS);
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      Rot.readEverything(store);
      database.onSecond();
      int slot = Rot.slot("k1");
      var complete = new SlotStep.Complete(slot, database.book().wholeness(slot).since(), false);
      assertThat(Scratch.one(store, complete)).isEqualTo(new StoreAnswer.Confirmed(false));
      Rot.readAll(store);
      assertThat(Scratch.one(store, complete)).isEqualTo(new StoreAnswer.Confirmed(true));
    }
  }

  @Test
  void whatWasSetAsideForRecoveryIsTakenOverTooAndTheReplicasAreAskedAllTheSame() throws Exception {
    var values = Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      Rot.readAll(store);
      for (int i = 0; i < Rot.KEYS; i++) {
        assertThat(Scratch.read(store, "k" + i)).isEqualTo(values[i]);
        assertThat(database.book().wholeness(Rot.slot("k" + i))).isEqualTo(new Wholeness(1, true, false));
      }
    }
  }

  @Test
  void aSlotThatHasMovedIsTakenOverAndNothingIsReapedUntilThen() throws Exception {
    Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    var self = new NodeId(1);
    var moved = Topology.first(Ring.of(List.of(new RingMember(self, 0, 1, "", "")), 1))
        .withSlots(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(List.of(Rot.slot("k1"))));
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onRing(Ring.of(moved, Ring.empty()), self);
      database.onSecond();
      store.readOn(1);
      assertThat(database.strays()).isPositive();
      Rot.readAll(store);
      assertThat(database.book().awaiting()).isZero();
      assertThat(database.salvage().records()).isEqualTo(Rot.KEYS);
      assertThat(database.strays()).isZero();
    }
  }

  @Test
  void whatWasTakenOverIsOnDiskBeforeTheOldDatabaseIsLetGo() throws Exception {
    Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    var config = Scratch.config(directory).withWriteSync(WriteSync.NO);
    try (var database = Database.open(config, Scratch.host(BOOT, 1))) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      Rot.readAll(store);
      assertThat(isAllOnDisk(database)).isFalse();
      database.onSecond();
      assertThat(directory.resolve("torc.salvage")).doesNotExist();
      assertThat(isAllOnDisk(database)).isTrue();
    }
  }

  @Test
  void aSlotThatIsTakenOverIsNotLookedForAgainAfterARestartHoweverItCame() throws Exception {
    Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      while (database.book().awaitsSalvage(Rot.slot("k1"))) {
        store.readOn(Rot.READ_AT_ONCE);
      }
      assertThat(database.book().awaiting()).isPositive();
    }
    try (var database = Scratch.database(directory, "another boot")) {
      assertThat(database.book().awaitsSalvage(Rot.slot("k1"))).isFalse();
      assertThat(database.book().awaiting()).isPositive();
      assertThat(database.salvage()).isNotNull();
    }
  }

  @Test
  void aMoveDoesNotEndTheSalvageOfItsSlot() throws Exception {
    var values = Rot.fill(directory);
    RocksEngine.setAside(directory, "then");
    var gains = List.of(new SlotStep.Gain(Rot.slot("k1"), false, 5), new SlotStep.Gain(Rot.slot("k2"), true, 5));
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      database.onSecond();
      gains.forEach(gain -> Scratch.one(store, gain));
      Rot.readAll(store);
      assertThat(Scratch.read(store, "k1")).isEqualTo(values[1]);
      assertThat(Scratch.read(store, "k2")).isEqualTo(values[2]);
      gains.forEach(gain -> assertThat(Scratch.one(store, gain)).isEqualTo(new StoreAnswer.Confirmed(true)));
    }
  }

  @Test
  void whatWasRemovedBeforeItWasReadIsDoneWithout() throws Exception {
    Rot.fill(directory);
    var aside = RocksEngine.setAside(directory, "then");
    Scratch.database(directory, BOOT).close();
    Files.move(aside, directory.resolve("elsewhere"));
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.salvage()).isNull();
      assertThat(database.book().awaiting()).isZero();
      assertThat(database.book().wholeness(Rot.slot("k1"))).isEqualTo(new Wholeness(1, true, true));
    }
  }

  private static boolean isAllOnDisk(Database database) {
    try {
      return database.enter().isSynced();
    } finally {
      database.leave();
    }
  }

  private static long oldestHint(RocksReplicaStore store, Moment at) {
    return ((HintAnswer.Tally) store.perform(List.of(new HintStep.CountKept()), at).getFirst()).oldestMillis();
  }

}
