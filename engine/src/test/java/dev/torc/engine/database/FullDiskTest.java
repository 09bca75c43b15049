package dev.torc.engine.database;

import static dev.torc.engine.Scratch.NOW;
import static dev.torc.engine.Scratch.one;
import static dev.torc.engine.Scratch.put;
import static dev.torc.engine.Scratch.read;
import static dev.torc.engine.Scratch.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer.Cause;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.environment.Requirement;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.DiskState;
import dev.torc.engine.store.RocksReplicaStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a disk of 64 MB, which only root can mount. */
@Timeout(180)
@Tag("system")
class FullDiskTest {
  private static final int VALUE_BYTES = 20_000;

  @TempDir
  private Path mountPoint;
  private boolean mounted;
  private final LinkedHashMap<String, String> acknowledged = new LinkedHashMap<>();
  private final SplittableRandom random = new SplittableRandom(3);

  @BeforeEach
  void mount() throws Exception {
    mounted = run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mountPoint.toString());
    Requirement.check(mounted, "a small tmpfs cannot be mounted here; run the test as root");
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      run("umount", mountPoint.toString());
    }
  }

  @Test
  void aFullDiskRefusesWritesServesReadsLosesNothingAndRecovers() throws Exception {
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(28 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      var store = Scratch.store(database, 1);
      var first = write(store, "first", "1");
      acknowledged.put("first", "1");
      var ballast = leaveOneMegabyte(database);
      var failed = fill(store);
      assertThat(failed.cause()).isEqualTo(Cause.COMMIT);
      assertThat(failed.reason()).startsWith("the disk is failing: ").doesNotContain("\n");
      assertThat(database.state()).isEqualTo(DiskState.FAILED);
      assertThat(Files.exists(mountPoint.resolve("data/torc.boot"))).isFalse();
      assertAllRead(store);
      assertThat(((Failed) one(store, put("first", "2"))).cause()).isEqualTo(Cause.DISK);
      database.onSecond();

      Files.delete(ballast);
      assertThat(one(store, put("first", "2"))).isInstanceOf(Failed.class);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.OK);
      assertAllRead(store);
      var after = write(store, "first", "3");
      assertThat(after.dot().actor()).isNotEqualTo(first.dot().actor());
      assertThat(read(store, "first")).isEqualTo("3");
    }
  }

  private static String value(int number) {
    var digits = new SplittableRandom(number).longs(VALUE_BYTES / 16).mapToObj(each -> String.format("%016x", each));
    return digits.collect(Collectors.joining());
  }

  @Test
  void writesAreRefusedBeforeTheDiskIsQuiteFull() throws Exception {
    var config = Scratch.config(mountPoint.resolve("data")).withLowSpaceBytes(10 << 20);
    try (var database = Database.open(config, Scratch.host(Scratch.BOOT, 1))) {
      var store = Scratch.store(database, 1);
      var actor = write(store, "a", "1").dot().actor();
      var ballast = ballast(50 << 20);
      database.onSecond();
      assertThat(database.state()).isEqualTo(DiskState.LOW_SPACE);
      assertThat(((Failed) one(store, put("a", "2"))).reason()).startsWith("the disk is nearly full");
      assertThat(read(store, "a")).isEqualTo("1");
      Files.delete(ballast);
      database.onSecond();
      assertThat(write(store, "a", "2").dot().actor()).isEqualTo(actor);
    }
  }

  /** Writes until a write is refused, and returns the refusal. */
  private Failed fill(RocksReplicaStore store) {
    for (int i = 0;; i++) {
      var bytes = new byte[VALUE_BYTES];
      for (int j = 0; j < bytes.length; j++) {
        bytes[j] = (byte) random.nextInt(32, 127);
      }
      var value = new String(bytes, StandardCharsets.US_ASCII);
      var answers = store.perform(List.of(put("k" + i, value), Scratch.fetch("first"), put("other" + i, "v")), NOW);
      if (answers.getFirst() instanceof Stored) {
        acknowledged.put("k" + i, value);
        acknowledged.put("other" + i, "v");
      } else {
        assertThat(answers.get(1)).isInstanceOf(Held.class);
        assertThat(answers.get(2)).isInstanceOf(Failed.class);
        assertThat(read(store, "k" + i)).isNull();
        return (Failed) answers.getFirst();
      }
    }
  }

  private void assertAllRead(RocksReplicaStore store) {
    acknowledged.forEach((key, value) -> assertThat(read(store, key)).isEqualTo(value));
  }

  /** Fills the disk between two checks, as another program could. */
  private Path leaveOneMegabyte(Database database) throws IOException {
    return ballast((int) database.space().usableBytes() - (1 << 20));
  }

  private Path ballast(int bytes) throws IOException {
    var ballast = mountPoint.resolve("ballast");
    Files.write(ballast, new byte[bytes]);
    return ballast;
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      return process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0;
    } catch (IOException notThere) {
      return false;
    }
  }
}
