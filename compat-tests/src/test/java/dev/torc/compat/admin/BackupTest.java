package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup of three nodes, taken under load, founds new clusters. */
@Tag("system")
class BackupTest {
  private static final int KEYS = TestSize.of(20, 100);
  private static final int MOVERS = 3;
  private static final int MOVED = 10;
  private static final String NAME = "nightly";

  private static Cluster cluster;
  private static Map<String, String> before;
  private static Object stream;
  private static List<Path> copies;

  @BeforeAll
  static void backUp() {
    cluster = Cluster.start("backup", 3, "request.timeout=10s");
    write();
    var moves = new AtomicInteger();
    var isOver = new AtomicBoolean();
    var movers = IntStream.range(0, MOVERS).mapToObj(
        mover -> CompletableFuture.runAsync(() -> move(mover, moves, isOver), Thread::startVirtualThread)).toList();
    try (var load = Load.on("load", cluster.ports())) {
      Eventually.that("keys are renamed", Duration.ofSeconds(60), () -> moves.get() > MOVERS * MOVED);
      load.awaitProgress(100);
      before = load.acknowledged();
      var backup = Torc.run("backup", NAME, "--port", Integer.toString(cluster.port(0)));
      assertThat(backup.exit()).as(backup.text()).isZero();
      load.awaitProgress(100);
      load.stop();
      assertThat(load.failures()).isEmpty();
      copies = IntStream.range(0, 3).mapToObj(node -> cluster.home(node).resolve("backups").resolve(NAME)).toList();
      copies.forEach(copy -> assertThat(backup.out()).contains("127.0.0.1:" + copy));
    } finally {
      isOver.set(true);
      movers.forEach(CompletableFuture::join);
    }
    try (var socket = cluster.connect(0)) {
      assertThat(socket.call("SET", "key0", "later")).isEqualTo("OK");
      assertThat(socket.call("DEL", "key1")).isEqualTo(1L);
    }
  }

  private static void write() {
    try (var socket = cluster.connect(0)) {
      socket.call("KV.POLICY", "SET", "wide:", "N", "5", "CONFLICT", "LATEST");
      socket.call("ACL", "SETUSER", "alice", "on", ">secret", "~*", "+@all");
      for (int i = 0; i < KEYS; i++) {
        socket.call("SET", "key" + i, "value" + i);
        socket.call("SET", "wide:" + i, "value" + i);
        socket.call("INCR", "count" + i);
        socket.call("KV.SET", "both" + i, "left", "CONTEXT", "");
        socket.call("KV.SET", "both" + i, "right", "CONTEXT", "");
        socket.call("SET", "gone" + i, "value");
        socket.call("DEL", "gone" + i);
        socket.call("INCR", "counted" + i);
        socket.call("DEL", "counted" + i);
        socket.call("SET", "brief" + i, "value", "EX", "10000");
      }
      socket.call("XGROUP", "CREATE", "stream", "g", "0", "MKSTREAM");
      IntStream.range(0, 50).forEach(i -> socket.call("XADD", "stream", "MAXLEN", "40", "1-*", "f", "v"));
      socket.call("XREADGROUP", "GROUP", "g", "c", "COUNT", "2", "STREAMS", "stream", ">");
      stream = socket.call("XINFO", "STREAM", "stream", "FULL", "COUNT", "0");
      socket.call("SELECT", "1");
      for (int i = 0; i < KEYS; i++) {
        socket.call("SET", "key" + i, "of database 1, " + i);
      }
      socket.call("SELECT", "0");
      for (int i = 0; i < MOVERS * MOVED; i++) {
        socket.call("SET", moved(i / MOVED, i % MOVED, 0), "value");
      }
    }
  }

  /** Gives keys two names in turn, so that a copy sees some of these operations half done. */
  private static void move(int mover, AtomicInteger moves, AtomicBoolean isOver) {
    try (var socket = cluster.connect(mover)) {
      for (int i = 0; !isOver.get(); i++) {
        int turn = i / MOVED % 2;
        assertThat(socket.call("RENAME", moved(mover, i % MOVED, turn), moved(mover, i % MOVED, 1 - turn)))
            .isEqualTo("OK");
        moves.incrementAndGet();
      }
    }
  }

  private static String moved(int mover, int number, int name) {
    return "{moved" + mover + "-" + number + "}" + name;
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  // .ci/long also runs: #itFoundsAClusterOfAnySize tests.full=true
  static IntStream sizes() {
    return TestSize.of(IntStream.of(1), IntStream.of(1, 3, 5));
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void itFoundsAClusterOfAnySize(int nodes) {
    var data = Cluster.fresh("restored");
    int port = Ports.base(nodes);
    var restored = restore(data, nodes, port, copies);
    assertThat(restored.exit()).as(restored.text()).isZero();
    var up = Torc.run("up", "--data", data.toString(), "--nodes", Integer.toString(nodes), "--base-port",
        Integer.toString(port), "--detach", "--set", "request.timeout=10s");
    try {
      assertThat(up.exit()).as(up.text()).isZero();
      try (var first = RespSocket.connect(port); var last = RespSocket.connect(port + nodes - 1)) {
        assertIsBackup(first);
        assertThat(first.call("SELECT", "1")).isEqualTo("OK");
        for (int i = 0; i < KEYS; i++) {
          assertThat(first.call("GET", "key" + i)).isEqualTo("of database 1, " + i);
        }
        assertThat(last.call("AUTH", "alice", "secret")).isEqualTo("OK");
        assertThat(last.call("ACL", "SETUSER", "bob", "on")).as("the council agrees").isEqualTo("OK");
        assertThat(last.call("KV.POLICY", "GET", "wide:").toString()).contains("latest").contains("5");
        before.forEach((key, value) -> assertThat(Long.parseLong((String) last.call("GET", key))).as(key)
            .isGreaterThanOrEqualTo(Long.parseLong(value)));
      }
    } finally {
      Torc.run("down", "--data", data.toString());
    }
  }

  private static void assertIsBackup(RespSocket socket) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(socket.call("GET", "key" + i)).isEqualTo("value" + i);
      assertThat(KvReply.call(socket, "KV.GET", "wide:" + i, "LEVEL", "ALL").value()).isEqualTo("value" + i);
      assertThat(socket.call("INCR", "count" + i)).isEqualTo(2L);
      assertThat(KvReply.call(socket, "KV.GET", "both" + i).siblings()).containsExactlyInAnyOrder("left", "right");
      assertThat(socket.call("EXISTS", "gone" + i, "counted" + i)).isEqualTo(0L);
      assertThat((long) socket.call("TTL", "brief" + i)).isBetween(1L, 10_000L);
    }
    assertThat(socket.call("XINFO", "STREAM", "stream", "FULL", "COUNT", "0")).isEqualTo(stream);
    assertThat(socket.call("XADD", "stream", "MAXLEN", "1", "1-*", "f", "v")).isEqualTo("1-50");
    assertThat(socket.call("XRANGE", "stream", "-", "+")).isEqualTo(List.of(List.of("1-50", List.of("f", "v"))));
    for (int mover = 0; mover < MOVERS; mover++) {
      for (int i = 0; i < MOVED; i++) {
        assertThat(socket.call("EXISTS", moved(mover, i, 0), moved(mover, i, 1))).as(moved(mover, i, 0)).isEqualTo(1L);
      }
    }
  }

  @Test
  @Tag("long")
  void twoOfThreeCopiesAreEnoughAndOneIsNot() {
    assertThat(restore(Cluster.fresh("two"), 1, 7001, copies.subList(1, 3)).exit()).isZero();
    assertRefused(copies.subList(0, 1), "16384 of 16384 slots may lack acknowledged writes");
  }

  @Test
  void anIncompleteOrDamagedCopyIsRefusedWithTheNameOfTheFile() throws IOException {
    var home = Cluster.fresh("damaged");
    assertThat(Program.run("cp", "-a", copies.getFirst().toString(), home.toString()).exit()).isZero();
    var damaged = List.of(home.resolve(NAME), copies.get(1), copies.get(2));
    Path table;
    try (var files = Files.list(damaged.getFirst().resolve("database"))) {
      table = files.filter(file -> file.toString().endsWith(".sst"))
          .max((a, b) -> Long.compare(a.toFile().length(), b.toFile().length())).orElseThrow();
    }
    var bytes = Files.readAllBytes(table);
    bytes[bytes.length / 3] ^= 1;
    Files.delete(table);
    assertRefused(damaged, table + " is missing, so this copy is not complete");
    Files.write(table, new byte[1]);
    assertRefused(damaged, table + " has 1 bytes instead of " + bytes.length);
    Files.write(table, bytes);
    assertRefused(damaged, table.getFileName().toString());
    Files.delete(damaged.getFirst().resolve("torc.backup"));
    assertRefused(damaged, damaged.getFirst() + " is no complete copy that torc backup made");
  }

  @Test
  @Tag("long")
  void copiesThatDoNotFitTogetherAreRefused() {
    assertRefused(List.of(copies.getFirst(), copies.getFirst()), "are copies of the same node");
    assertRefused(List.of(cluster.home(0)), cluster.home(0) + " is no complete copy that torc backup made");
  }

  @Test
  @Tag("long")
  void aWrongTargetOrAddressIsRefused() throws IOException {
    var empty = Files.createDirectories(Cluster.fresh("no-backups").resolve("manifests")).getParent();
    assertThat(Torc.run("restore", "--to", cluster.data().toString(), "--nodes", "127.0.0.1:7001",
        empty.toString()).err()).as("before any download").contains("allowed: a new or empty directory");
    assertThat(restore(cluster.data(), 1, 7001, copies).err()).contains("allowed: a new or empty directory")
        .hasLineCount(1);
    for (var nodes : List.of("127.0.0.1", "127.0.0.1:7001,127.0.0.1:7001", "127.0.0.1:99999")) {
      var refused = Torc.run("restore", "--to", Cluster.fresh("none").toString(), "--nodes", nodes,
          copies.getFirst().toString());
      assertThat(refused.err()).startsWith("torc: --nodes = ").hasLineCount(1);
    }
  }

  @Test
  @Tag("long")
  void aBackupNeedsANewNameAndTheFileSystemOfTheData() {
    var port = Integer.toString(cluster.port(0));
    var again = Torc.run("backup", NAME, "--port", port);
    assertThat(again.exit()).isEqualTo(1);
    assertThat(again.err()).contains("there is no copy of n1: " + copies.getFirst() + " exists already");
    var path = Torc.run("backup", "/backup/today", "--port", port);
    assertThat(path.err()).startsWith("torc: DIR = /backup/today is not allowed").hasLineCount(1);
  }

  private static void assertRefused(List<Path> from, String why) {
    var target = Cluster.fresh("refused");
    var refused = restore(target, 1, 7001, from);
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.err()).startsWith("torc: ").contains(why).hasLineCount(1);
    assertThat(target).isEmptyDirectory();
  }

  private static Program restore(Path target, int nodes, int port, List<Path> from) {
    var addresses = IntStream.range(port, port + nodes).mapToObj(each -> "127.0.0.1:" + each)
        .collect(Collectors.joining(","));
    var line = new ArrayList<>(List.of("restore", "--to", target.toString(), "--nodes", addresses));
    from.forEach(copy -> line.add(copy.toString()));
    return Torc.run(line.toArray(String[]::new));
  }
}
