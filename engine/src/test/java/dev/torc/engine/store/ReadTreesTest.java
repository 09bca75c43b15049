package dev.torc.engine.store;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.Rot;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.database.Database;
import dev.torc.engine.slot.HashForest;
import dev.torc.engine.slot.SlotFindings;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * The trees are complete only when they describe the records that the disk returned in this opening. Only then can a
 * replica find its losses with them.
 */
class ReadTreesTest {
  private static final Key KEY = Key.of(Bytes.of("k1"));
  private static final int SLOT = KEY.slot();
  private static final long HOUR = 3_600_000;

  @TempDir
  private Path directory;
  private Moment now = Scratch.NOW;

  @Test
  void thoseOfAnEmptyDiskAre() {
    try (var database = database(BOOT)) {
      assertThat(isRead(database)).isTrue();
    }
  }

  @Test
  void thoseThatACleanStopLeftAreNotBeforeTheDiskHasSaidTheSame() {
    writeAndStop(true);
    try (var database = database(BOOT)) {
      assertThat(database.slots().forest().isComplete()).isTrue();
      assertThat(isRead(database)).isFalse();
      var store = Scratch.store(database, 2);
      assertThat(Scratch.read(store, "k1")).isEqualTo("v");
      store.beginCheck();
      Rot.readAll(store);
      assertThat(isRead(database)).isTrue();
    }
  }

  @Test
  void afterAPowerCutTheyAreWhenTheyHaveBeenBuilt() {
    writeAndStop(false);
    try (var database = database("another boot")) {
      assertThat(isRead(database)).isFalse();
      Rot.readAll(Scratch.store(database, 2));
      assertThat(isRead(database)).isTrue();
    }
  }

  /** The replica has lost nothing, so it can compare trees at once, also after the next start. */
  @Test
  void aNodeThatWasOnlyAwayKeepsThoseOfAStopThatWasClean() {
    writeAndStop(true);
    now = now.plus(HOUR + 1);
    for (int start = 0; start < 2; start++) {
      try (var database = database(BOOT)) {
        assertThat(database.book().wholeness(SLOT).wasAway()).isTrue();
        assertThat(database.slots().forest().isComplete()).isTrue();
        database.close(new long[] {Scratch.store(database, 2).clock().last()});
      }
    }
  }

  @Test
  void thoseOfBeforeALossUnderTheRunningProcessAreNot() {
    try (var database = database(BOOT)) {
      var store = Scratch.store(database, 1);
      Scratch.write(store, "k1", "v");
      beInTouch(database);
      now = now.plus(HOUR + 1);
      beInTouch(database);
      assertThat(database.book().wholeness(SLOT).isCatchingUp()).isTrue();
      assertThat(isRead(database)).isFalse();
      Rot.readAll(store);
      assertThat(isRead(database)).isTrue();
    }
  }

  /** The replica uses these trees to find the records that it lacks. */
  @Test
  void whoHearsThatASlotHasChangedFindsTheDisksWordInThem() {
    try (var database = database(BOOT)) {
      Scratch.write(Scratch.store(database, 1), "k1", "v");
      var forest = database.slots().forest();
      long onDisk = hash(forest);
      forest.change(0, TreeNodes.leaf(KEY), 4711);
      var found = new ArrayList<Long>();
      var reading = new SlotRebuild(database.slots(), new SlotFindings() {
        @Override
        public void onUnreadable(int slot, Exception cause) {
          throw new AssertionError(cause);
        }

        @Override
        public void onDifference(int slot) {
          found.add(hash(forest));
        }
      }, new RecordFilter(0), 0, 1);
      reading.beginCheck();
      readAll(reading, database);
      assertThat(found).containsExactly(onDisk);
    }
  }

  private static void readAll(SlotRebuild reading, Database database) {
    try {
      var tables = database.enter();
      while (!reading.isDone()) {
        reading.onIdle(tables, Rot.READ_AT_ONCE);
      }
    } catch (RocksDBException unreadable) {
      throw new AssertionError(unreadable);
    } finally {
      database.leave();
    }
  }

  private static long hash(HashForest forest) {
    return forest.hash(0, TreeNodes.leaf(KEY), SlotSet.ALL);
  }

  private static boolean isRead(Database database) {
    return database.slots().forest().isRead(SLOT);
  }

  private void writeAndStop(boolean clean) {
    try (var database = database(BOOT)) {
      var store = Scratch.store(database, 1);
      Scratch.write(store, "k1", "v");
      beInTouch(database);
      if (clean) {
        database.close(new long[] {store.clock().last()});
      }
    }
  }

  private static void beInTouch(Database database) {
    database.attendance().onContact();
    database.onSecond();
  }

  private Database database(String boot) {
    var host = new EngineHost(() -> now, new SplittableRandom(1), Scratch.boot(boot), broken -> {});
    return Database.open(Scratch.config(directory).withMaxAbsenceMillis(HOUR), host);
  }
}
