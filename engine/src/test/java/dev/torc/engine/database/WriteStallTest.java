package dev.torc.engine.database;

import static dev.torc.engine.Scratch.fetch;
import static dev.torc.engine.Scratch.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.HeldWrites;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.StepBatch;
import dev.torc.engine.StorageShard;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** RocksDB accepts no writes while flushes and compactions are stopped, as on a disk without space for them. */
@Timeout(180)
class WriteStallTest {
  private static final String VALUE = "v".repeat(20_000);

  @TempDir
  private Path directory;
  private final AtomicLong skippedMillis = new AtomicLong(1_000);
  private RocksEngine engine;
  private StorageShard shard;
  private final List<CompletableFuture<List<StoreAnswer>>> writes = new ArrayList<>();

  /** Writes until RocksDB stalls. */
  @BeforeEach
  void stall() throws Exception {
    engine = RocksEngine.open(Scratch.config(directory),
        new EngineHost(this::time, new SecureRandom(), Scratch.boot(Scratch.BOOT), broken -> {}));
    shard = engine.shards().getFirst();
    rocks().pauseBackgroundWork();
    while (!shard.holdsWrites()) {
      writes.add(submit(put("k" + writes.size(), VALUE)));
      while (!writes.getLast().isDone() && !shard.holdsWrites()) {
        Thread.onSpinWait();
      }
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void readsPassWritesThatWaitAndTheseAreTakenInTheirOrderLater() throws Exception {
    var first = submit(put("a", "1"));
    var second = submit(put("a", "2"));
    assertThat(submit(fetch("k0")).get(60, TimeUnit.SECONDS).getFirst()).isInstanceOf(Held.class);
    assertThat(first).isNotDone();
    assertThat(writes.getLast()).isNotDone();
    rocks().continueBackgroundWork();
    for (var write : writes) {
      assertThat(write.get(60, TimeUnit.SECONDS).getFirst()).isInstanceOf(Stored.class);
    }
    long hlc = ((Stored) first.get(60, TimeUnit.SECONDS).getFirst()).dot().hlc();
    assertThat(((Stored) second.get(60, TimeUnit.SECONDS).getFirst()).dot().hlc()).isGreaterThan(hlc);
    assertThat(shard.holdsWrites()).isFalse();
  }

  @Test
  void writesThatWaitForTooLongAreRefusedByTheNameOfTheDiskAndTheDatabaseLives() throws Exception {
    skippedMillis.addAndGet(HeldWrites.PATIENCE_MILLIS);
    var refused = (Failed) writes.getLast().get(60, TimeUnit.SECONDS).getFirst();
    assertThat(refused.cause()).isEqualTo(Cause.DISK);
    assertThat(refused.reason()).startsWith("the disk has taken no write for");
    assertThat(submit(fetch("k0")).get(60, TimeUnit.SECONDS).getFirst()).isInstanceOf(Held.class);
    rocks().continueBackgroundWork();
    while (!(submit(put("a", "1")).get(60, TimeUnit.SECONDS).getFirst() instanceof Stored)) {
      Thread.onSpinWait();
    }
    assertThat(engine.figures().disk()).isEqualTo(DiskState.OK);
    assertThat(shard.holdsWrites()).as("the next stall has its whole time again").isFalse();
  }

  @Test
  void metadataThatMeetsAStallIsRefusedAndTheDatabaseLives() throws Exception {
    assertThatThrownBy(() -> engine.save("topology", new byte[1])).isInstanceOf(EngineException.class);
    var disk = engine.figures().disk();
    rocks().continueBackgroundWork();
    assertThat(disk).isEqualTo(DiskState.OK);
    assertThat(writes.getLast().get(60, TimeUnit.SECONDS).getFirst()).isInstanceOf(Stored.class);
  }

  /** Time passes twenty times slower than on this machine, so that a slow machine does not exceed a time limit. */
  private Moment time() {
    return new Moment(skippedMillis.get() + System.nanoTime() / 20_000_000, Scratch.NOW.wallMillis());
  }

  private CompletableFuture<List<StoreAnswer>> submit(StoreStep step) {
    var answers = new CompletableFuture<List<StoreAnswer>>();
    assertThat(shard.submit(new StepBatch(List.of(step), answers::complete))).isTrue();
    return answers;
  }

  /** Only a test stops flushes by hand, so the access is by reflection. */
  private RocksDB rocks() throws ReflectiveOperationException {
    var database = (Database) field(engine, "database");
    try {
      return (RocksDB) field(database.enter(), "db");
    } finally {
      database.leave();
    }
  }

  private static Object field(Object of, String name) throws ReflectiveOperationException {
    var field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }
}
