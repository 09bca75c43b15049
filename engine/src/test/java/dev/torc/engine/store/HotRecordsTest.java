package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.Scratch;
import dev.torc.engine.scan.RecordCache;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HotRecordsTest {
  private static final Key KEY = Key.of(Bytes.of("k"));

  @Test
  void whatHasBecomeTooLargeToBeHotIsNotAnsweredAsItWas(@TempDir Path directory) {
    var large = "v".repeat(HotLog.LARGEST_BYTES);
    assertThat(HotRecords.ifSmall(Bytes.of(large + "v").array())).isNull();
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      for (var value : List.of("small", large, "small again")) {
        Scratch.write(store, "k", value);
        assertThat(Scratch.read(store, "k")).isEqualTo(value);
        assertThat(Scratch.read(store, "k")).isEqualTo(value);
      }
    }
  }

  @Test
  void whatNoRequestWaitsForBecomesNotHotAndWhatIsHotStaysTrue(@TempDir Path directory) {
    var meters = new StoreMeters();
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = new RocksReplicaStore(database, 0, new SplittableRandom(1), meters);
      Scratch.write(store, "asked", "old");
      store.performBackground(List.of(Scratch.put("asked", "new"), Scratch.put("repaired", "v")), Scratch.NOW);
      long hits = meters.hotHits.sum();
      long misses = meters.hotMisses.sum();
      assertThat(Scratch.read(store, "asked")).isEqualTo("new");
      assertThat(meters.hotHits.sum()).isEqualTo(hits + 1);
      assertThat(Scratch.read(store, "repaired")).isEqualTo("v");
      assertThat(meters.hotMisses.sum()).isEqualTo(misses + 1);
    }
  }

  @Test
  void aRecordThatWasLoadedBesideTheStoreBecomesHotAndCountsAsOneMiss(@TempDir Path directory) {
    var meters = new StoreMeters();
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = new RocksReplicaStore(database, 0, new SplittableRandom(1), meters);
      store.performBackground(List.of(Scratch.put("k", "v")), Scratch.NOW);
      assertThat(store.isCached(KEY)).isFalse();
      meters.hotHits.reset();
      meters.hotMisses.reset();
      store.offer(store.load(KEY));
      assertThat(store.isCached(KEY)).isTrue();
      assertThat(Scratch.read(store, "k")).isEqualTo("v");
      assertThat(List.of(meters.hotHits.sum(), meters.hotMisses.sum())).containsExactly(0L, 1L);
      assertThat(store.load(Key.of(Bytes.of("absent")))).isNull();
    }
  }

  @Test
  void aLoadedRecordDoesNotHideAWriteThatHasPassedIt(@TempDir Path directory) {
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      store.performBackground(List.of(Scratch.put("k", "first")), Scratch.NOW);
      var first = store.load(KEY);
      store.performBackground(List.of(Scratch.put("k", "repaired")), Scratch.NOW);
      var repaired = store.load(KEY);
      store.offer(first);
      assertThat(Scratch.read(store, "k")).isEqualTo("repaired");
      Scratch.write(store, "k", "written");
      store.offer(repaired);
      assertThat(Scratch.read(store, "k")).isEqualTo("written");
    }
  }

  @Test
  void aRecordThatWasLoadedBeforeTheCacheWasEmptiedIsRefused() {
    var hot = new HotRecords(1 << 20, 1);
    for (var emptying : List.<Runnable>of(hot::clear, () -> hot.removeSlot(KEY.slot()))) {
      var loaded = new LoadedRecord(KEY, RecordCache.ABSENT.array(), hot.changes(KEY));
      emptying.run();
      assertThat(hot.offer(loaded)).isFalse();
    }
  }

  private static StoredRecord record(int bytes) {
    var content = Content.of(Bytes.of(new byte[bytes]));
    return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), content);
  }
}
