package dev.torc.engine.database;

import static dev.torc.engine.Scratch.one;
import static dev.torc.engine.Scratch.put;
import static dev.torc.engine.Scratch.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.environment.Requirement;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.protocol.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** A disk of 64 MB, which only root can mount. Clients fill it and free it again. */
@Timeout(180)
@Tag("system")
class DiskRoomTest {
  private static final int IN_TABLE_BYTES = 10_000;
  private static final int IN_BLOB_BYTES = 20_000;
  private static final int KEYS = 20_000;

  @TempDir
  private Path mountPoint;
  private boolean mounted;
  private int valueBytes = IN_TABLE_BYTES;
  private final SplittableRandom random = new SplittableRandom(3);
  private final TreeMap<String, String> written = new TreeMap<>();

  @BeforeEach
  void mount() throws Exception {
    mounted = run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mountPoint.toString()) == 0;
    Requirement.check(mounted, "a small tmpfs cannot be mounted here; run the test as root");
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      run("umount", mountPoint.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {IN_TABLE_BYTES, IN_BLOB_BYTES})
  void aFullNodeLivesTakesDeletionsAndThenValuesAgain(int bytes) {
    valueBytes = bytes;
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(6 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      var store = Scratch.store(database, 1);
      fill(database, store);
      for (int round = 0; round < 2; round++) {
        assertThat(((Failed) one(store, put("more", "v"))).reason()).startsWith("the disk is nearly full");
        delete(database, store, 2);
        while (database.state() != DiskState.OK) {
          assertThat(database.state()).isEqualTo(DiskState.LOW_SPACE);
          database.onSecond();
        }
        written.forEach((key, value) -> assertThat(read(store, key)).isEqualTo(value));
        fill(database, store);
      }
    }
  }

  /** A fast client can fill the disk within the second between two checks. */
  @ParameterizedTest
  @ValueSource(ints = {IN_TABLE_BYTES, IN_BLOB_BYTES})
  void aBurstLeavesTheRoomThatACompactionNeeds(int bytes) {
    valueBytes = bytes;
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(6 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      var store = Scratch.store(database, 1);
      database.onSecond();
      while (database.state() == DiskState.OK) {
        write(store, "k" + random.nextInt(KEYS));
      }
      assertThat(((Failed) one(store, put("more", "v"))).reason()).startsWith("the disk is nearly full");
      delete(database, store, 2);
      while (database.state() != DiskState.OK) {
        assertThat(database.state()).isEqualTo(DiskState.LOW_SPACE);
        database.onSecond();
      }
      written.forEach((key, value) -> assertThat(read(store, key)).isEqualTo(value));
    }
  }

  @Test
  void valuesDoNotTakeTheRoomOfAMerge() {
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(6 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      assertThat(database.hasRoom(1 << 20)).isTrue();
      long freeBytes = database.space().usableBytesOrNone() - database.reserveBytes();
      assertThat(database.hasRoom(freeBytes - 5 * config.memtableBytes())).as("beside old and new logs").isFalse();
      database.keepRoom(64 << 20);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.LOW_SPACE);
      assertThat(database.refusalOfAll()).isNull();
      database.keepRoom(0);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.OK);
    }
  }

  @Test
  void aCompactionThatMayNotFitDoesNotBegin() throws Exception {
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(12 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      var store = Scratch.store(database, 1);
      var tables = database.enter();
      // Two files with the same keys, so that a compaction would merge them.
      for (int i = 0; i < 2; i++) {
        for (int key = 0; key < 100; key++) {
          write(store, "k" + key);
        }
        tables.flush();
      }
      Files.write(mountPoint.resolve("ballast"), new byte[(int) database.space().usableBytes() - (13 << 19)]);
      database.onSecond();
      try (var options = new CompactRangeOptions()) {
        assertThatThrownBy(() -> tables.compact(ScanPoint.START, ScanPoint.END, options))
            .isInstanceOf(RocksDBException.class);
      } finally {
        database.leave();
      }
      delete(database, store, 2);
    }
  }

  /** Writes until values are refused. Half of the writes overwrite a key, so that compactions can free space. */
  private void fill(Database database, RocksReplicaStore store) {
    for (int i = 1; database.state() != DiskState.LOW_SPACE; i++) {
      write(store, "k" + random.nextInt(KEYS));
      if (i % 100 == 0) {
        database.onSecond();
      }
    }
  }

  private void write(RocksReplicaStore store, String key) {
    var value = random.ints(valueBytes, ' ', 127).collect(StringBuilder::new, StringBuilder::appendCodePoint,
        StringBuilder::append).toString();
    assertThat(one(store, put(key, value))).isInstanceOf(Stored.class);
    written.put(key, value);
  }

  /** Deletes one of the first {@code of} keys. */
  private void delete(Database database, RocksReplicaStore store, int of) {
    var keys = written.keySet().stream().filter(key -> random.nextInt(of) == 0).toList();
    for (int i = 0; i < keys.size(); i++) {
      var delete = new StoreStep.Put(Key.of(Bytes.of(keys.get(i))), Content.TOMBSTONE, Causality.BLIND, 0);
      assertThat(one(store, delete)).isInstanceOf(Stored.class);
      written.remove(keys.get(i));
      if (i % 100 == 0) {
        database.onSecond();
      }
    }
  }

  private static int run(String... command) throws Exception {
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }
}
