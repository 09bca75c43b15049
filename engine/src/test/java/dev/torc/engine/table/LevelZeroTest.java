package dev.torc.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.Scratch;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class LevelZeroTest {
  private static final long ROOM = 1_000;

  @Test
  void filesAreHeldOnlyDuringACopyOnADiskWithRoom() {
    for (var state : LevelZero.values()) {
      assertThat(state.next(true, 1, false, ROOM)).isEqualTo(LevelZero.HELD);
      assertThat(state.next(false, 1, false, ROOM)).isNotEqualTo(LevelZero.HELD);
      assertThat(state.next(true, 1, false, 100)).isNotEqualTo(LevelZero.HELD);
      assertThat(state.next(true, LevelZero.MAX_HELD_FILES, true, ROOM)).isNotEqualTo(LevelZero.HELD);
    }
  }

  @Test
  void aHoldEndsWithAllDueCompactionsAndOnlyThenTheUsualLimitsReturn() {
    assertThat(LevelZero.of(20)).as("after a restart").isEqualTo(LevelZero.DRAINING);
    assertThat(LevelZero.HELD.next(false, 10, true, ROOM)).isEqualTo(LevelZero.DRAINING);
    assertThat(LevelZero.DRAINING.next(false, 25, false, ROOM)).isEqualTo(LevelZero.DRAINING);
    assertThat(LevelZero.DRAINING.next(true, 1, true, ROOM)).isEqualTo(LevelZero.DRAINING);
    assertThat(LevelZero.DRAINING.next(false, 1, false, ROOM)).isEqualTo(LevelZero.USUAL);
  }

  @Test
  @Timeout(60)
  void rocksDbKeepsTheFilesOfACopyAndCompactsThemAfterIt(@TempDir Path directory) throws RocksDBException {
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      var tables = database.enter();
      database.leave();
      for (int files = 1; files < LevelZero.MAX_HELD_FILES; files++) {
        var merge = new StoreStep.Merge(Key.of(Bytes.of("key")), Scratch.foreign("value", files));
        store.perform(List.of(new SlotStep.Fill(List.of(merge))), Scratch.NOW);
        tables.flush();
        database.onSecond();
        assertThat(tables.flushedFiles()).isEqualTo(files);
      }
      while (tables.flushedFiles() > 0 && !Thread.currentThread().isInterrupted()) {
        database.onSecond();
      }
      assertThat(tables.flushedFiles()).isZero();
      store.close();
    }
  }
}
