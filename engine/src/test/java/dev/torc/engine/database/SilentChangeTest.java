package dev.torc.engine.database;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.one;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** A disk that changes records while every checksum stays correct. */
class SilentChangeTest {
  private static final int KEYS = 50;
  private static final Key KEY = Key.of(Bytes.of("k7"));

  @TempDir
  private Path directory;

  @Test
  void whatTheOthersTellOfASlotThatHasChangedIsOnDiskAgainThoughMemoryHadItAllTheTime() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      for (int i = 0; i < KEYS; i++) {
        Scratch.write(store, "k" + i, "v");
      }
      var written = ((StoreAnswer.Held) one(store, Scratch.fetch("k7"))).record();
      change(database);
      assertThat(Scratch.read(store, "k7")).isEqualTo("v");
      store.beginCheck();
      Rot.readAll(store);
      assertThat(database.book().wholeness(KEY.slot())).isEqualTo(new Wholeness(1, true, true));
      assertThat(Scratch.read(store, "k7")).isNull();
      one(store, new StoreStep.Merge(KEY, written));
      assertThat(onDisk(database)).isNotNull();
    }
  }

  /** A later check cannot find the change again, because the counts and trees then describe the changed records. */
  @Test
  void aSlotThatHasChangedWhileTheDiskIsNearlyFullIsNotForgotten() throws Exception {
    var config = Scratch.config(directory).withLowSpaceBytes(Long.MAX_VALUE / 2);
    try (var database = Database.open(config, Scratch.host(BOOT, 1))) {
      var store = Scratch.store(database, 1);
      var puts = IntStream.range(0, KEYS).mapToObj(i -> Scratch.put("k" + i, "v")).toList();
      assertThat(store.perform(puts, Scratch.NOW)).hasOnlyElementsOfType(StoreAnswer.Stored.class);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.LOW_SPACE);
      change(database);
      store.beginCheck();
      Rot.readAll(store);
      assertThat(database.book().wholeness(KEY.slot())).isEqualTo(new Wholeness(1, true, true));
    }
    try (var database = Scratch.database(directory, BOOT)) {
      assertThat(database.book().wholeness(KEY.slot())).isEqualTo(new Wholeness(1, true, true));
    }
  }

  private static void change(Database database) throws Exception {
    var tables = database.enter();
    try (var batch = new WriteBatch()) {
      tables.delete(batch, Table.RECORDS, DiskKey.of(KEY));
      tables.write(batch);
    } finally {
      database.leave();
    }
  }

  private static byte[] onDisk(Database database) throws Exception {
    try {
      return database.enter().record(DiskKey.of(KEY));
    } finally {
      database.leave();
    }
  }
}
