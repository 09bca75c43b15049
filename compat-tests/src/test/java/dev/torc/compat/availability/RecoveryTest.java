package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.resp.KvReply;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node returns after it was away, after its disk was lost, and after its disk was damaged. Every test leaves three
 * running nodes.
 */
@OnEightCores
@Tag("long")
class RecoveryTest {
  private static final int KEYS = TestSize.of(60, 300);
  /** So many long values make the file of the records the largest one. */
  private static final int LONG_VALUES = 300;
  private static final Duration PATIENCE = Duration.ofSeconds(180);
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("recovery", 3, Cluster.sloppy(Cluster.HASTE));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aNodeThatReturnsRevivesNoDeletionAndGetsMissedWritesWithoutAnyRead() {
    setAll("away", "old");
    cluster.kill(2);
    try (var socket = cluster.connect(0)) {
      for (int i = 0; i < KEYS; i++) {
        var answer = i % 2 == 0 ? socket.call("DEL", "away" + i) : socket.call("SET", "away" + i, "new");
        assertThat(answer).isIn(1L, "OK");
      }
    }
    cluster.up();
    Eventually.that("the node holds what it missed", PATIENCE, () -> differing(2, "away", "ONE").isEmpty());
    for (int node = 0; node < 3; node++) {
      assertThat(differing(node, "away", "ALL")).isEmpty();
    }
  }

  @Test
  void aNodeThatReturnsRunsTheScriptsThatWereLoadedWithoutIt() {
    cluster.kill(2);
    String sha;
    try (var socket = cluster.connect(0)) {
      sha = socket.call("SCRIPT", "LOAD", "return redis.call('INCRBY', KEYS[1], 7)").toString();
    }
    cluster.up();
    try (var socket = cluster.connect(2)) {
      assertThat(socket.call("SCRIPT", "EXISTS", sha)).isEqualTo(List.of(1L));
      assertThat(socket.call("EVALSHA", sha, "1", "scripted")).isEqualTo(7L);
    }
    try (var socket = cluster.connect(1)) {
      assertThat(socket.call("SCRIPT", "FLUSH")).isEqualTo("OK");
    }
    Eventually.that("no node knows the script", PATIENCE, () -> IntStream.range(0, 3).allMatch(node -> {
      try (var socket = cluster.connect(node)) {
        return socket.call("SCRIPT", "EXISTS", sha).equals(List.of(0L));
      }
    }));
  }

  @Test
  void aNodeThatLostItsDiskTakesItsPlaceAgainAndGetsEverythingBack() throws IOException {
    setAll("wiped", "new");
    String before = id(1);
    cluster.kill(1);
    delete(cluster.home(1));
    cluster.up();
    assertThat(id(1)).isEqualTo(before);
    for (int node = 0; node < 3; node++) {
      assertThat(missing(node, "wiped", "QUORUM")).as("at once, through node " + node).isEmpty();
    }
    Eventually.that("it has caught up", PATIENCE, () -> info(1).contains("catching_up:no"));
    assertThat(missing(1, "wiped", "ONE")).isEmpty();
    assertThat(missing(1, "wiped", "STRONG")).isEmpty();
    assertThat(missing(0, "wiped", "ALL")).isEmpty();
  }

  /**
   * When the node asks for its former identity, no other node listens yet. So it begins as a new node, and the others
   * refuse it.
   */
  @Test
  void aNodeThatLostItsDiskWhileAllWereDownTakesItsPlaceAgain() throws IOException {
    setAll("down", "new");
    String before = id(1);
    assertThat(cluster.down().exit()).isZero();
    delete(cluster.home(1));
    cluster.up();
    assertThat(id(1)).isEqualTo(before);
    Eventually.that("it has caught up", PATIENCE, () -> info(1).contains("catching_up:no"));
    assertThat(missing(1, "down", "ONE")).isEmpty();
    assertThat(missing(1, "down", "STRONG")).isEmpty();
    assertThat(missing(0, "down", "ALL")).isEmpty();
  }

  @Test
  void aNodeWhoseFilesAreDamagedSaysSoAndIsWholeAgainByItself() throws IOException {
    bringToFiles("rot", 2);
    damage(largestFile(cluster.home(2).resolve("rocksdb")));
    assertHeals("rot", 2, Map.of(), "block checksum mismatch");
  }

  /** Each read of that place is an I/O error, as for a disk that was removed. */
  @Test
  void aNodeWhoseDiskHasABadSectorIsWholeAgainByItself() throws IOException {
    NativeCode.assumePossible();
    bringToFiles("sector", 1);
    var file = largestFile(cluster.home(1).resolve("rocksdb"));
    var bytes = Files.size(file) / 3 + " " + Files.size(file) / 3;
    Files.getFileAttributeView(file, UserDefinedFileAttributeView.class).write("torc.unreadable",
        StandardCharsets.US_ASCII.encode(bytes));
    assertHeals("sector", 1, Map.of("LD_PRELOAD", NativeCode.library("badsector").toString()), "Input/output error");
  }

  /** Moves the node's write-ahead log to sorted files, and leaves the node down. */
  private static void bringToFiles(String prefix, int node) {
    try (var socket = cluster.connect(0)) {
      for (int i = 0; i < LONG_VALUES; i++) {
        // Otherwise the node would miss writes for which it was too slow, and receive them some time after it is
        // complete.
        KvReply.call(socket, "KV.SET", prefix + i, longValue(i), "LEVEL", "ALL");
      }
    }
    cluster.kill(node);
    cluster.up();
    cluster.kill(node);
  }

  private static void assertHeals(String prefix, int node, Map<String, String> environment, String damage) {
    var load = Load.lightlyOn(prefix + "ting",
        cluster.ports().stream().filter(port -> port != cluster.port(node)).toList());
    cluster.up(environment);
    Eventually.that("the node says what is damaged", PATIENCE,
        () -> cluster.log(node).lines().anyMatch(it -> it.contains(" is damaged on the disk: ") && it.contains(damage))
            && cluster.log(node).contains("the damaged database was set aside as "));
    Eventually.that("it is whole again", PATIENCE,
        () -> info(node).contains("salvage:no") && info(node).contains("catching_up:no"));
    load.stop();
    assertThat(load.failures()).isEmpty();
    try (var socket = cluster.connect(node)) {
      for (int i = 0; i < LONG_VALUES; i++) {
        assertThat(value(socket.call("KV.GET", prefix + i, "LEVEL", "ONE"))).isEqualTo(longValue(i));
      }
    }
    Eventually.that("it lets go of the old database, and says what came of it", PATIENCE,
        () -> cluster.log(node).contains("taken over "));
  }

  @Test
  void whatComparingCameToIsInTheMetricsForEachPeer() {
    setAll("compared", "new");
    for (int node = 0; node < 3; node++) {
      int asked = node;
      Eventually.that("node " + node + " has compared with both", PATIENCE, () -> {
        var metrics = cluster.metrics(asked);
        return peers(asked).stream().allMatch(
            peer -> metrics.contains("torc_divergent_keys{peer=\"" + peer + "\"} 0.0\n")
                && lastRound(metrics, peer) < 30);
      });
    }
  }

  private static List<String> peers(int node) {
    return IntStream.range(0, 3).filter(other -> other != node).mapToObj(other -> "n" + (other + 1)).toList();
  }

  private static double lastRound(String metrics, String peer) {
    var name = "torc_antientropy_last_round_seconds{peer=\"" + peer + "\"} ";
    return Double.parseDouble(metrics.lines().filter(line -> line.startsWith(name)).findFirst().orElseThrow()
        .substring(name.length()));
  }

  /** The largest file holds the records, because their values are the longest. */
  private static Path largestFile(Path database) throws IOException {
    try (var all = Files.list(database)) {
      return all.filter(file -> file.toString().endsWith(".sst"))
          .max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
    }
  }

  private static void damage(Path file) throws IOException {
    try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long place = bytes.length() / 3;
      bytes.seek(place);
      int before = bytes.read();
      bytes.seek(place);
      bytes.write(~before);
    }
  }

  private static String longValue(int i) {
    var random = new SplittableRandom(i);
    var value = new StringBuilder();
    for (int piece = 0; piece < 60; piece++) {
      value.append(Long.toHexString(random.nextLong()));
    }
    return value.toString();
  }

  private static void setAll(String prefix, String value) {
    try (var socket = cluster.connect(0)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(socket.call("SET", prefix + i, value)).isEqualTo("OK");
      }
    }
  }

  /** The keys with a wrong answer. Keys with even numbers must be deleted, and the others must have their new value. */
  private static List<String> differing(int node, String prefix, String level) {
    var differing = new ArrayList<String>();
    try (var socket = cluster.connect(node)) {
      for (int i = 0; i < KEYS; i++) {
        var value = value(socket.call("KV.GET", prefix + i, "LEVEL", level));
        if (i % 2 == 0 ? value != null : !"new".equals(value)) {
          differing.add(prefix + i + " is " + value);
        }
      }
    }
    return differing;
  }

  private static List<String> missing(int node, String prefix, String level) {
    var missing = new ArrayList<String>();
    try (var socket = cluster.connect(node)) {
      for (int i = 0; i < KEYS; i++) {
        var value = value(socket.call("KV.GET", prefix + i, "LEVEL", level));
        if (!"new".equals(value)) {
          missing.add(prefix + i + " is " + value);
        }
      }
    }
    return missing;
  }

  private static String value(Object answer) {
    return KvReply.of(answer).value();
  }

  private static String info(int node) {
    try (var socket = cluster.connect(node)) {
      return (String) socket.call("INFO", "torc");
    }
  }

  private static String id(int node) {
    return info(node).lines().filter(line -> line.startsWith("node_id:")).findFirst().orElseThrow();
  }

  private static void delete(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
