package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.KvReply;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator returns to a snapshot of a running node, and starts two nodes without their volumes. */
@Tag("system")
@OnEightCores
class SnapshotAndVolumeTest {
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @Test
  void aSnapshotOfARunningNodeBringsNoReapedKeyBack() throws IOException {
    try (var cluster = Cluster.start("snapshot", 3, "reaping.grace=8s", "reaping.interval=1s", "request.max-timeout=2s",
        "clock.max-skew=1s", "antientropy.max-bytes-per-second=256MiB")) {
      var snapshot = cluster.data().resolve("snapshot");
      try (var socket = cluster.connect(0)) {
        KEYS.forEach(key -> assertThat(socket.call("KV.SET", key, "old", "LEVEL", "ALL")).isInstanceOf(List.class));
        Torc.signal("STOP", cluster.pid(1));
        var copied = Program.run("cp", "-a", cluster.home(1).toString(), snapshot.toString());
        Torc.signal("CONT", cluster.pid(1));
        assertThat(copied.exit()).as(copied.text()).isZero();
        KEYS.forEach(key -> assertThat(socket.call("DEL", key)).isEqualTo(1L));
      }
      Eventually.that("the deletions are reaped", TIMEOUT,
          () -> IntStream.range(0, 3).mapToLong(node -> ReapingTest.reaped(cluster, node)).sum() >= KEYS.size());
      cluster.kill(1);
      Files.move(cluster.home(1), cluster.data().resolve("latest"));
      Files.move(snapshot, cluster.home(1));
      cluster.up();
      Eventually.that("n2 has caught up", TIMEOUT, () -> cluster.log(1).contains("caught up: "));
      assertThat(cluster.log(1)).contains("is an older copy");
      try (var socket = cluster.connect(1)) {
        KEYS.forEach(key -> assertThat(KvReply.call(socket, "KV.GET", key, "LEVEL", "ALL").value()).as(key).isNull());
      }
    }
  }

  @Test
  void writesOnTwoVolumesSurviveAStartWithoutThem() throws IOException {
    try (var nodes = new SingleNodes("volumes", 3)) {
      IntStream.range(0, 3).forEach(node -> start(nodes, node));
      IntStream.range(0, 3).forEach(nodes::awaitService);
      Eventually.that("each disk has a number", TIMEOUT,
          () -> IntStream.range(0, 3).allMatch(node -> Files.exists(nodes.home("n" + node).resolve("torc.disks"))));
      nodes.stop("n2");
      KEYS.forEach(key -> assertThat(nodes.ask(0, "SET", key, "value")).isEqualTo("OK"));
      for (var name : List.of("n0", "n1")) {
        nodes.stop(name);
        Files.move(nodes.home(name), nodes.home(name + ".volume"));
      }
      start(nodes, 2);
      Eventually.that("n2 answers", TIMEOUT, () -> "PONG".equals(nodes.ask(2, "PING")));
      start(nodes, 0);
      start(nodes, 1);
      Eventually.that("no slot has proof", TIMEOUT,
          () -> nodes.ask(2, "INFO", "torc").contains("slots_unproven:16384"));
      for (var name : List.of("n0", "n1")) {
        nodes.stop(name);
        Files.move(nodes.home(name), nodes.home(name + ".empty"));
        Files.move(nodes.home(name + ".volume"), nodes.home(name));
      }
      start(nodes, 0);
      start(nodes, 1);
      Eventually.that("each key has its value", TIMEOUT, () -> {
        var read = KEYS.stream().map(key -> nodes.ask(2, "GET", key)).toList();
        assertThat(read).doesNotContain("null");
        return read.stream().allMatch("value"::equals);
      });
      assertThat(List.of(nodes.log("n0"), nodes.log("n1"))).allMatch(log -> log.contains("is a former disk"));
    }
  }

  private static void start(SingleNodes nodes, int node) {
    var seeds = String.join(",", nodes.ports().stream().map(port -> "127.0.0.1:" + port).toList());
    nodes.start("n" + node, "server", "--name", "n" + node, "--port", Integer.toString(nodes.port(node)), "--seeds",
        seeds, "--expect", "3", "--set", "antientropy.max-bytes-per-second=256MiB");
  }
}
