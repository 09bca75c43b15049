package dev.torc.engine;

import static dev.torc.engine.Scratch.BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** All records are read again at regular intervals, without a request. */
class SlotReadingTest {
  private static final long EVERY_MILLIS = 3_600_000;
  private static final Key KEY = Key.of(Bytes.of("k7"));

  @TempDir
  private Path directory;
  private Moment now = Scratch.NOW;

  @Test
  void aDiskThatChangedByItselfIsFoundOutWhenItsTimeHasComeAndNotBefore() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      var reading = new SlotReading(store, now, EVERY_MILLIS);
      for (int i = 0; i < 50; i++) {
        Scratch.write(store, "k" + i, "v");
      }
      readFor(reading, 60_000);
      lose(database);
      readFor(reading, EVERY_MILLIS - 120_000);
      assertThat(database.book().wholeness(KEY.slot())).isEqualTo(Wholeness.WHOLE);
      readFor(reading, 240_000);
      assertThat(database.book().wholeness(KEY.slot())).isEqualTo(new Wholeness(1, true, true));
    }
  }

  @Test
  void someMinutesAfterACleanStopTheSlotsGetTheirFilters() {
    var stopped = Scratch.database(directory, BOOT);
    Scratch.write(Scratch.store(stopped, 1), "k", "v");
    stopped.close(new long[] {0});
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 2);
      var reading = new SlotReading(store, now, EVERY_MILLIS);

      readFor(reading, SlotReading.FILTERS_MILLIS);
      assertThat(store.isCached(KEY)).isFalse();
      readFor(reading, 10_000);

      assertThat(store.isCached(KEY)).isTrue();
      assertThat(Scratch.read(store, "k")).isEqualTo("v");
    }
  }

  @Test
  void aFilterThatDeletedRecordsHaveFilledExcludesAbsentKeysAgain() {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      var reading = new SlotReading(store, now, EVERY_MILLIS);
      var record = Scratch.foreign("v", 1);
      for (int i = 0; i < 1_000; i++) {
        var key = Key.of(Bytes.of("{k7}" + i));
        Scratch.one(store, new StoreStep.Merge(key, record));
        Scratch.one(store, new ReapStep.Release(key, record));
      }
      readFor(reading, SlotReading.FILTERS_MILLIS);
      assertThat(store.isCached(KEY)).isFalse();

      readFor(reading, 10_000);

      assertThat(store.isCached(KEY)).isTrue();
    }
  }

  /** Reads like a shard that is idle. */
  private void readFor(SlotReading reading, long millis) {
    long end = now.steadyMillis() + millis;
    while (now.steadyMillis() < end) {
      while (reading.isDue(now)) {
        reading.perform(500, now);
      }
      now = now.plus(1_000);
    }
  }

  private static void lose(Database database) throws Exception {
    var tables = database.enter();
    try (var batch = new WriteBatch()) {
      tables.delete(batch, Table.RECORDS, DiskKey.of(KEY));
      tables.write(batch);
    } finally {
      database.leave();
    }
  }
}
