package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.environment.TestSize;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.protocol.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Performs random batches of steps with clean restarts between them. The store on disk must answer like the store in
 * memory, including after restarts that begin a new era.
 */
class ModelTest {
  private static final int BATCHES = 150;

  private static final int FEW_HOT_BYTES = 32 << 10;

  /** A database beside 0. */
  private static final int OTHER = 15;

  @TempDir
  private Path directory;

  @ParameterizedTest
  @MethodSource("seeds")
  void theStoreOnDiskAnswersAsTheOneInMemory(long seed) throws Exception {
    answersAsTheOneInMemory(seed, Scratch.config(directory));
  }

  /** The cache has room for the outlines of all records, but for few values. So most writes see only an outline. */
  @ParameterizedTest
  @MethodSource("seeds")
  void theStoreAnswersAsWellIfItKnowsOnlyTheVersions(long seed) throws Exception {
    answersAsTheOneInMemory(seed, Scratch.config(directory).withHotRecordsBytes(FEW_HOT_BYTES));
  }

  private void answersAsTheOneInMemory(long seed, EngineConfig config) throws Exception {
    var random = new SplittableRandom(seed);
    var memory = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(seed));
    var actorIds = new SplittableRandom(seed);
    var database = Database.open(config, Scratch.host(Scratch.BOOT, 1));
    var disk = store(database, actorIds);
    var now = Scratch.NOW;
    for (int i = 0; i < BATCHES; i++) {
      var steps = batch(random, now);
      if (!database.slots().forest().isComplete()) {
        // Only background work builds the trees after a loss.
        steps.removeIf(CountWithHashes.class::isInstance);
      }
      assertThat(disk.perform(steps, now)).as("batch %d of seed %d", i, seed).isEqualTo(memory.perform(steps, now));
      now = now.plus(random.nextInt(20));
      if (random.nextInt(4) == 0) {
        disk.sweepExpired(10_000, now);
        memory.sweepExpired(10_000, now);
      }
      if (random.nextInt(15) == 0) {
        database.close(new long[] {((RocksReplicaStore) disk).clock().last()});
        if (random.nextInt(3) == 0) {
          Files.delete(directory.resolve("torc.boot"));
          memory.forgetActors();
        }
        database = Database.open(config, Scratch.host(Scratch.BOOT, 1));
        disk = store(database, actorIds);
      }
    }
    database.close();
  }

  private static ReplicaStore store(Database database, SplittableRandom actorIds) {
    return new RocksReplicaStore(database, 0, actorIds, new StoreMeters());
  }

  private static List<StoreStep> batch(SplittableRandom random, Moment now) {
    var steps = new ArrayList<StoreStep>();
    for (int i = random.nextInt(40) + 1; i > 0; i--) {
      steps.add(step(random, now));
    }
    return steps;
  }

  private static StoreStep step(SplittableRandom random, Moment now) {
    var key = Key.of(random.nextInt(3) == 0 ? OTHER : 0, Bytes.of("k" + random.nextInt(40)));
    int first = random.nextInt(16_000);
    var ranges = List.of(new SlotRange(first / 2, first), new SlotRange(first + 2, 16_383));
    return switch (random.nextInt(18)) {
      case 16 -> new StoreStep.Confirm(key, VersionVector.of(new Dot(random.nextInt(1, 4), hlc(random, now))),
          random.nextBoolean());
      case 0, 1, 2 -> new StoreStep.Put(key, content(random, now), Causality.BLIND, 0);
      case 3 -> new StoreStep.Put(key, content(random, now), Causality.after(Context.of(version(random, now))), 0);
      case 4, 5 -> new StoreStep.Merge(key, foreign(random, now));
      case 6 -> new StoreStep.Fetch(key, random.nextInt(100), random.nextBoolean());
      case 7 ->
        new StoreStep.Scan(database(random), ranges, new ScanPoint(random.nextInt(16_384), 0), random.nextInt(20) + 1);
      case 9 -> new CountWithHashes(random.nextBoolean() ? OTHER : 0, List.of(0), ranges);
      case 8 -> new StoreStep.Count(random.nextBoolean() ? OTHER : 0, ranges);
      default -> new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT, true);
    };
  }

  private static int database(SplittableRandom random) {
    return List.of(0, OTHER, StoreStep.EVERY_DATABASE).get(random.nextInt(3));
  }

  private static StoredRecord foreign(SplittableRandom random, Moment now) {
    var record = StoredRecord.EMPTY;
    for (int i = random.nextInt(2); i >= 0; i--) {
      var dot = new Dot(random.nextInt(1, 4), hlc(random, now));
      if (!record.version().covers(dot)) {
        record = record.update(VersionVector.EMPTY, dot, content(random, now));
      }
    }
    return record;
  }

  private static VersionVector version(SplittableRandom random, Moment now) {
    return VersionVector.of(new Dot(random.nextInt(1, 4), hlc(random, now)));
  }

  private static long hlc(SplittableRandom random, Moment now) {
    return now.wallMillis() + random.nextInt(-1_000, 6_000) << 16;
  }

  private static Content content(SplittableRandom random, Moment now) {
    var value = Bytes.of(new byte[random.nextInt(10) == 0 ? 20_000 : random.nextInt(2_000)]);
    return switch (random.nextInt(4)) {
      case 0 -> Content.TOMBSTONE;
      case 1 -> Content.of(value, now.wallMillis() + random.nextInt(-5, 100));
      default -> Content.of(value);
    };
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 8));
  }
}
