package dev.torc.engine;

import static dev.torc.engine.Scratch.BOOT;
import static dev.torc.engine.Scratch.NOW;
import static dev.torc.engine.Scratch.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.database.Database;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A write is on disk before it is confirmed, although the shard does not wait for the sync. */
@Timeout(180)
class LateAnswersTest {
  private static final StoreStep CONFIRM = new StoreStep.Confirm(Key.of(Bytes.of("k")), VersionVector.EMPTY, true);
  @TempDir
  private Path directory;

  @Test
  void whatMustBeOnDiskSaysSoAndIsThereWhenItIsTold() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      var late = new LateAnswers(database);
      assertThat(store.performBackground(List.of(put("k", "v")), NOW)).hasSize(1);
      assertThat(store.awaitsSync()).isFalse();
      assertThat(store.performBackground(List.of(CONFIRM), NOW)).containsExactly(new StoreAnswer.Confirmed(true));
      assertThat(store.awaitsSync()).isTrue();
      assertThat(isAllOnDisk(database)).isFalse();
      var told = new CompletableFuture<Boolean>();
      late.whenOnDisk(database.opening(), isOnDisk -> told.complete(isOnDisk && isAllOnDisk(database)));
      assertThat(told.get(60, TimeUnit.SECONDS)).isTrue();
      late.close();
    }
  }

  /** Hinted handoff and a node that gives slots away ask this for each page of records. */
  @Test
  void theShardDoesNotWaitForTheSyncOfAConfirmation() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      store.perform(List.of(put("k", "v")), NOW);
      var confirm = new StoreStep.Confirm(Key.of(Bytes.of("k")), VersionVector.EMPTY, true);
      assertThat(confirm.isBackground()).isTrue();
      assertThat(store.performBackground(List.of(confirm), NOW)).containsExactly(new StoreAnswer.Confirmed(true));
      assertThat(store.awaitsSync()).isTrue();
      assertThat(isAllOnDisk(database)).isFalse();
    }
  }

  /** The answer depends on an earlier write that may not be on disk yet. */
  @Test
  void aSecondConfirmationWaitsForTheDiskToo() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      var store = Scratch.store(database, 1);
      store.performBackground(List.of(CONFIRM), NOW);
      store.performBackground(List.of(put("k", "v")), NOW);
      assertThat(store.awaitsSync()).isFalse();
      assertThat(store.performBackground(List.of(CONFIRM), NOW))
          .containsExactly(new StoreAnswer.Confirmed(true));
      assertThat(store.awaitsSync()).isTrue();
    }
  }

  @Test
  void whoeverDoesNotWaitForItHasItOnDiskAtOnce() throws Exception {
    try (var database = Scratch.database(directory, BOOT)) {
      Scratch.store(database, 1).perform(List.of(put("k", "v"), CONFIRM), NOW);
      assertThat(isAllOnDisk(database)).isTrue();
    }
  }

  @Test
  void aShardHasItToldByAnotherThreadAndToldBeforeItStops() throws Exception {
    var told = new CompletableFuture<String>();
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(BOOT, 1))) {
      engine.shards().getFirst().submit(new StepBatch(List.of(CONFIRM), 0, true, answers -> {
        assertThat(answers).containsExactly(new StoreAnswer.Confirmed(true));
        told.complete(Thread.currentThread().getName());
      }));
    }
    assertThat(told).isCompletedWithValue("torc-sync");
  }

  private static boolean isAllOnDisk(Database database) {
    try {
      return database.enter().isSynced();
    } finally {
      database.leave();
    }
  }
}
