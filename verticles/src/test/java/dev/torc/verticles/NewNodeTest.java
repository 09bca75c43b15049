package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.HeldWrites;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.database.Database;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.NewNode;
import dev.torc.verticles.config.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

@Timeout(180)
class NewNodeTest {
  private NewNode node;

  @BeforeEach
  void open(@TempDir Path directory) {
    node = new NewNode(Restore.founders(List.of(Seed.parse("127.0.0.1:7001")), "secret", 0).getFirst(), directory,
        64 << 20, ReplicaCounts.of(PolicyTable.EMPTY), TorcNode::onBroken);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void recordsOfManySlotsShareABatch() {
    fill(2_500, 10);

    assertThat(node.engine().liveKeys()).hasValue(2_500);
    assertThat(node.engine().figures().batches()).isLessThan(10);
  }

  @Test
  void aRestoreOutlastsAStallForWhichClientsAreRefused() throws Exception {
    var rocks = rocks();
    rocks.pauseBackgroundWork();

    var filled = CompletableFuture.runAsync(() -> fill(40, 1 << 20));
    long attempts = 50 + HeldWrites.PATIENCE_MILLIS / HeldWrites.RETRY_MILLIS;
    while (!filled.isDone() && node.engine().figures().batches() < attempts) {
      Thread.onSpinWait();
    }
    var saves = new AtomicInteger();
    var saved = CompletableFuture.runAsync(() -> RocksEngine.outlastStall(() -> {
      saves.incrementAndGet();
      node.engine().save("votes", new byte[1]);
    }), Thread::startVirtualThread);
    while (!saved.isDone() && saves.get() < 2) {
      Thread.onSpinWait();
    }
    boolean hasWaited = !filled.isDone();
    rocks.continueBackgroundWork();
    filled.get();
    saved.get();

    assertThat(hasWaited).isTrue();
    assertThat(node.engine().liveKeys()).hasValue(40);
  }

  @Test
  void theSavesOfAStartOutlastAStall() throws Exception {
    var rocks = rocks();
    rocks.pauseBackgroundWork();
    var filled = CompletableFuture.runAsync(() -> fill(40, 1 << 20));
    while (!filled.isDone() && rocks.getLongProperty("rocksdb.is-write-stopped") == 0) {
      Thread.onSpinWait();
    }
    var configured = new ConfiguredTopology(1, "zone", "dc", 3);
    var files = new ClusterFiles(node.engine(), node.member().id(), configured, new ConfiguredUsers(List.of()));
    var start = Thread.ofPlatform().start(() -> files.saved(Optional.empty()));
    while (start.isAlive() && start.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    rocks.continueBackgroundWork();
    filled.get();
    start.join();

    assertThat(ConfiguredTopology.kept(node.engine())).contains(configured);
  }

  private void fill(int keys, int bytes) {
    var record = StoredRecord.EMPTY.replacedBy(Content.of(Bytes.of(new byte[bytes])), VersionVector.EMPTY,
        new Dot(Dot.BATCHES, Hlc.atMillis(1_000)));
    for (int i = 0; i < keys; i++) {
      node.add(Key.of(0, Bytes.of("k" + i)), record);
    }
    node.write();
  }

  /** Only a test stops flushes by hand, so the access is by reflection. */
  private RocksDB rocks() throws ReflectiveOperationException {
    var database = (Database) field(node.engine(), "database");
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
