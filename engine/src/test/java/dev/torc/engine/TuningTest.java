package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.config.OpenFiles;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.Tuning;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/** The effects that RocksDB's options must have on data that does not fit into memory. */
class TuningTest {
  private static final int KEYS = 14_000;
  private static final int VALUE_LONGS = 80;
  /** More records than a block holds. */
  private static final int STRIDE = 7;
  private static final int BATCH = 1_000;

  @TempDir
  private Path directory;

  /** A read from a file that is not open first reads its index and its filter. */
  @Test
  void largeDataHasAllItsTablesOpenIfTheProcessMay() throws Exception {
    assertThat(new OpenFiles(1 << 20).tables()).isGreaterThan(10_000);
    NativeLibrary.load(directory);
    try (var tuning = new Tuning(Scratch.config(directory))) {
      assertThat(tuning.options().maxOpenFiles()).isEqualTo(OpenFiles.ofThisProcess().tables());
    }
  }

  /** Each flush adds its least and its greatest key to the manifest. */
  @Test
  void theManifestDoesNotGrowWithTheFlushes() throws Exception {
    var key = "k".repeat(60_000);
    try (var database = Scratch.database(directory, Scratch.BOOT); var options = new CompactRangeOptions()) {
      var store = Scratch.store(database, 1);
      for (int flush = 0; flush < 40; flush++) {
        Scratch.write(store, key, "v" + flush);
        database.write(Tables::flush);
        database.write(tables -> tables.compact(ScanPoint.START, ScanPoint.END, options));
        database.onSecond();
      }
      database.write(tables -> assertThat(tables.manifest().bytes()).isLessThan(5 << 20));
    }

    try (var killed = Scratch.database(directory, Scratch.BOOT)) {
      assertThat(killed.book().isCatchingUp()).isFalse();
      assertThat(Scratch.read(Scratch.store(killed, 2), key)).isEqualTo("v39");
    }
  }

  @Test
  void backgroundJobsFollowTheCores() {
    assertThat(IntStream.of(1, 2, 4, 8, 32).map(Tuning::backgroundJobs)).containsExactly(2, 2, 4, 4, 16);
  }

  /**
   * The blocks that are read are larger than the whole cache. Each is read for one record, because RocksDB keeps a
   * block that is used again like an index.
   */
  @Test
  void recordsThatAreReadOnceDoNotDisplaceIndexesAndFilters() throws Exception {
    var keys = IntStream.range(0, KEYS).mapToObj(i -> "k" + i)
        .sorted(Comparator.comparing(key -> Key.of(Bytes.of(key)))).toList();
    try (var database = Scratch.database(directory, Scratch.BOOT)) {
      var store = Scratch.store(database, 1);
      var random = new SplittableRandom(1);
      perform(store, keys.stream().map(key -> Scratch.put(key, value(random))).toList());
    }
    Rot.compact(directory);
    var reads = IntStream.range(0, KEYS / STRIDE).mapToObj(i -> Scratch.fetch(keys.get(STRIDE * i))).toList();
    // RocksDB counts by thread for all databases together, so another database can report the count.
    try (var database = Scratch.database(directory, Scratch.BOOT);
        var any = RocksDB.open(directory.resolve("any").toString())) {
      var store = Scratch.store(database, 1);
      any.setPerfLevel(PerfLevel.ENABLE_COUNT);
      perform(store, reads);
      long before = indexesRead(any.getPerfContext());
      long blocks = any.getPerfContext().getBlockReadCount();
      perform(store, reads);
      assertThat(any.getPerfContext().getBlockReadCount() - blocks).as("the cache is too small for all blocks")
          .isPositive();
      assertThat(indexesRead(any.getPerfContext()) - before).isZero();
    }
  }

  private static long indexesRead(PerfContext counts) {
    return counts.getIndexBlockReadCount() + counts.getFilterBlockReadCount();
  }

  private static void perform(RocksReplicaStore store, List<StoreStep> steps) {
    for (int from = 0; from < steps.size(); from += BATCH) {
      store.perform(new ArrayList<>(steps.subList(from, from + BATCH)), Scratch.NOW);
    }
  }

  private static String value(SplittableRandom random) {
    var text = new StringBuilder();
    for (int i = 0; i < VALUE_LONGS; i++) {
      text.append(Long.toHexString(random.nextLong()));
    }
    return text.toString();
  }
}
