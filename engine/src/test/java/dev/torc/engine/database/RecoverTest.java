package dev.torc.engine.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.disk.Disks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.protocol.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that may have lost data marks its slots as incomplete until it has caught up. */
class RecoverTest {
  private static final String BOOT = "one boot";
  private static final int SLOT = Key.of(Bytes.of("a")).slot();

  @TempDir
  private Path directory;

  @Test
  void aPowerCutLeavesEverySlotWithoutItsRecordsUntilTheyAreComplete() {
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(Wholeness.WHOLE);
    }
    try (var database = Scratch.database(directory, "another boot")) {
      var store = Scratch.store(database, 1);
      assertThat(database.book().wholeness(SLOT)).isEqualTo(new Wholeness(2, true, false));
      assertThat(Scratch.one(store, Scratch.fetch("a"))).isInstanceOf(StoreAnswer.CatchingUp.class);
      Scratch.one(store, new SlotStep.Complete(SLOT, 2, false));
      assertThat(Scratch.one(store, Scratch.fetch("a"))).isInstanceOf(StoreAnswer.Held.class);
    }
    try (var database = Scratch.database(directory, "another boot")) {
      assertThat(database.book().wholeness(SLOT)).isEqualTo(Wholeness.WHOLE);
      assertThat(database.book().wholeness(SLOT + 1)).isEqualTo(new Wholeness(2, true, false));
    }
  }

  @Test
  void whatCannotBeOpenedIsSetAsideWithoutAnOperator() throws Exception {
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      engine.save("members", new byte[] {1, 2, 3});
    }
    Files.writeString(directory.resolve("rocksdb").resolve("CURRENT"), "nonsense");
    RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1)).close();
    assertThat(directory.resolve("rocksdb.20270115-080000/CURRENT")).hasContent("nonsense");
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      assertThat(engine.load("members")).hasValue(new byte[] {1, 2, 3});
      assertThat(engine.slots().wholeness(SLOT).hasForgotten()).isTrue();
    }
    assertThat(directory.resolve("torc.forgotten")).doesNotExist();
  }

  /** The link stands for a log that is listed, and then deleted after a flush. */
  @Test
  void missingMetadataIsNotSoughtInTheFilesOfAnOpenDatabase() throws Exception {
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      engine.save("place", new byte[] {1});
      Files.createSymbolicLink(directory.resolve("rocksdb/000001.log"), directory.resolve("deleted"));
      assertThat(RocksEngine.kept(directory, "topology")).isEmpty();
      assertThat(RocksEngine.kept(directory, "place")).hasValue(new byte[] {1});
    }
  }

  @Test
  void ifTheDiskDoesNotTellWhetherThereIsADatabaseNothingIsChanged() throws Exception {
    var tables = directory.resolve("rocksdb");
    Files.createSymbolicLink(tables, tables);
    assertThatThrownBy(() -> RocksEngine.setAside(directory, "then")).isInstanceOf(EngineException.class)
        .hasMessageContaining("cannot be set aside");
    assertThat(directory.resolve("torc.forgotten")).doesNotExist();
  }

  @Test
  void ifTheDiskDoesNotTellWhetherAPlaceIsFreeTheDatabaseStaysWhereItIs() throws Exception {
    Scratch.database(directory, BOOT).close();
    var taken = directory.resolve("rocksdb.then");
    Files.createSymbolicLink(taken, taken);
    assertThatThrownBy(() -> RocksEngine.setAside(directory, "then")).isInstanceOf(EngineException.class);
    assertThat(directory.resolve("rocksdb")).exists();
    assertThat(directory.resolve("torc.forgotten")).doesNotExist();
    assertThat(directory.resolve("torc.salvage")).doesNotExist();
  }

  @Test
  void theDatabaseOfAnOlderCopyIsSetAsideAndTheNodeGoesOnBeyondTheGenerationThatOthersKnow() throws Exception {
    NodeIdentity.ofDirectory(directory, new SplittableRandom(1)).raise(directory);
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      engine.save("members", new byte[] {1, 2, 3});
    }
    assertThat(RocksEngine.kept(directory, "members")).hasValue(new byte[] {1, 2, 3});
    assertThat(RocksEngine.kept(directory, "others")).isEmpty();
    RocksEngine.follow(new DiskVerdict(DiskVerdict.Kind.OLDER_COPY, 7, Disks.NONE, SlotSet.NONE), directory, 0, "then");
    var aside = directory.resolve("rocksdb.older-then");
    assertThat(aside.resolve("CURRENT")).exists();
    assertThat(NodeIdentity.inDirectory(directory).raise(directory).generation()).isEqualTo(8);
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      assertThat(engine.load("members")).hasValue(new byte[] {1, 2, 3});
      assertThat(engine.slots().wholeness(SLOT)).isEqualTo(new Wholeness(1, true, true));
    }
  }
}
