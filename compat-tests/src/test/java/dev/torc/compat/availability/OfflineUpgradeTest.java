package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes of a format before 5 are stopped, upgraded and started. Then the cluster changes its nodes. */
@Tag("quiet")
@Timeout(1200)
@Tag("long")
@OnEightCores
class OfflineUpgradeTest {
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int KEYS = 500;
  private static final int COUNTERS = 10;
  private static final int CLIENTS = 18;
  private static final String PASSWORD = "the-password-of-the-cluster";

  private final SingleNodes nodes = new SingleNodes("upgrade", 4);

  @Test
  void aClusterOfTheFirstFormatRefusesASingleNewNodeAndIsUpgradedAsAWhole() {
    var former = FormerRelease.of(FormerRelease.FORMAT_1);
    try (nodes) {
      startThree(former::start);
      write();
      nodes.stop("n1");
      nodes.start("n1", server(0));
      Eventually.that("n1 names the reason", LIMIT, () -> nodes.log("n1").contains("Stop all nodes, upgrade them"));
      IntStream.range(0, 3).forEach(node -> nodes.kill(name(node)));
      startThree(Torc::start);
      awaitMigration();
      try (var load = Load.lightlyThrough("upgrade", nodes.ports())) {
        nodes.awaitSettled(0, load, "n1", "n2", "n3");

        nodes.start("n4", "join", "127.0.0.1:" + nodes.port(0), "--name", "n4", "--port", "" + nodes.port(3));
        nodes.awaitSettled(0, load, "n1", "n2", "n3", "n4");
        assertThat(nodes.ask(1, "KV.TOPOLOGY", "LEAVE", "n1")).isEqualTo("OK");
        assertThat(nodes.assertEnds("n1")).isZero();
        load.awaitProgress(100);

        var written = load.stop();
        assertThat(load.failures()).isEmpty();
        written.forEach((key, value) -> assertThat(nodes.ask(3, "GET", key)).as(key).isEqualTo(value));
      }
      assertHasWhatTheFormerReleaseWrote();
    }
  }

  @Test
  void transactionsThatAKillHasInterruptedAreWholeAfterTheUpgrade() {
    var former = FormerRelease.of(FormerRelease.FORMAT_2);
    var acknowledged = new AtomicIntegerArray(CLIENTS);
    try (nodes) {
      startThree(former::start);
      var clients = IntStream.range(0, CLIENTS)
          .mapToObj(client -> CompletableFuture.runAsync(() -> count(client, acknowledged), Thread::startVirtualThread))
          .toList();
      Eventually.that("each client has had some transactions", LIMIT,
          () -> IntStream.range(0, CLIENTS).allMatch(client -> acknowledged.get(client) >= 3));
      IntStream.range(0, 3).forEach(node -> nodes.kill(name(node)));
      clients.forEach(client -> client.exceptionally(closed -> null).join());
      startThree(Torc::start);
      for (int client = 0; client < CLIENTS; client++) {
        var count = nodes.ask(0, "GET", "a" + client);
        assertThat(Integer.parseInt(count) - acknowledged.get(client)).isBetween(0, 1);
        assertThat(nodes.ask(1, "INCRBY", "b" + client, "0")).isEqualTo(count);
        assertThat(nodes.ask(2, "HGET", "hash" + client, "count")).isEqualTo(count);
        assertThat(nodes.ask(0, "LLEN", "list" + client)).isEqualTo(count);
      }
      awaitMigration();
    }
  }

  /** Counts in four keys at once, until a transaction fails. */
  private void count(int client, AtomicIntegerArray acknowledged) {
    var script = "redis.call('INCR', KEYS[1]) redis.call('INCR', KEYS[2]) redis.call('HINCRBY', KEYS[3], 'count', 1) "
        + "return redis.call('RPUSH', KEYS[4], 'item')";
    try (var socket = RespSocket.connect(nodes.port(client % 3))) {
      while (socket.call("EVAL", script, "4", "a" + client, "b" + client, "hash" + client,
          "list" + client) instanceof Long) {
        acknowledged.incrementAndGet(client);
      }
    }
  }

  private void startThree(SingleNodes.Launcher release) {
    IntStream.range(0, 3).forEach(node -> nodes.start(release, name(node), server(node)));
    awaitThreeNodes();
  }

  private void awaitMigration() {
    Eventually.that("all nodes have migrated", LIMIT, () -> IntStream.range(0, 3)
        .allMatch(node -> nodes.log(name(node)).contains("the migration to format 3 is complete")));
  }

  /** The password is in no configuration, so the nodes know only its hash. */
  @Test
  void aClusterOfTheSecondFormatIsUpgradedAsAWholeAndThenDemandsItsKeyWithoutANewSetting() throws IOException {
    var former = FormerRelease.of(FormerRelease.FORMAT_2);
    var file = Files.writeString(Cluster.fresh("upgrade-password").resolve("password"), PASSWORD);
    try (nodes) {
      startThree(former::start);
      assertThat(nodes.ask(0, "INCR", "ordered")).isEqualTo("1");
      Eventually.that("the password is set", LIMIT,
          () -> nodes.ask(0, "CONFIG", "SET", "requirepass", PASSWORD).equals("OK"));
      nodes.logInWith(PASSWORD);
      Eventually.that("all ask for it", LIMIT,
          () -> IntStream.range(1, 3).allMatch(node -> nodes.ask(node, "AUTH", PASSWORD).equals("OK")));
      IntStream.range(0, 3).forEach(node -> nodes.stop(name(node)));
      startThree(Torc::start);
      try (var load = Load.lightlyThrough("upgrade", nodes.ports().subList(0, 3), PASSWORD)) {
        awaitMigration();
        assertThat(nodes.ask(0, "INCR", "ordered")).isEqualTo("2");
        Eventually.that("all demand the key", LIMIT,
            () -> IntStream.range(0, 3).allMatch(it -> nodes.ask(it, "INFO", "torc").contains("cluster_key:demanded")));
        assertThat(nodes.ask(0, "INFO", "torc")).doesNotContain("any node can join");
        assertOnlyThePasswordJoins(former, file);
        load.awaitProgress(30);
        var written = load.stop();
        assertThat(load.failures()).isEmpty();
        written.forEach((key, value) -> assertThat(nodes.ask(3, "GET", key)).as(key).isEqualTo(value));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {Format.THIRD, Format.FOURTH, Format.FIFTH})
  void aClusterOfALaterFormatRefusesNewNodesAndIsUpgradedAsAWhole(int format) {
    var former = FormerRelease
        .of(List.of(FormerRelease.FORMAT_3, FormerRelease.FORMAT_4, FormerRelease.FORMAT_5).get(format - Format.THIRD));
    try (nodes) {
      startThree(former::start);
      write();
      nodes.start("early", "join", "127.0.0.1:" + nodes.port(0), "--port", "" + nodes.port(3));
      assertThat(nodes.assertEnds("early")).isEqualTo(1);
      assertThat(nodes.log("early")).contains(Format.TOO_OLD);
      nodes.stop("n1");
      nodes.start("n1", server(0));
      Eventually.that("n1 names the reason", LIMIT, () -> nodes.log("n1").contains(Format.TOO_OLD));

      IntStream.range(0, 3).forEach(node -> nodes.stop(name(node)));
      startThree(Torc::start);
      nodes.start(former::start, "older", "join", "127.0.0.1:" + nodes.port(0), "--port", "" + nodes.port(3));
      assertThat(nodes.assertEnds("older")).isEqualTo(1);
      assertThat(nodes.log("older")).contains("this node has an older release, of format " + format);
      nodes.start("n4", "join", "127.0.0.1:" + nodes.port(0), "--name", "n4", "--port", "" + nodes.port(3));
      nodes.awaitService(3);
      assertHasWhatTheFormerReleaseWrote();
    }
  }

  private void assertOnlyThePasswordJoins(FormerRelease former, Path password) {
    var seed = "127.0.0.1:" + nodes.port(0);
    var port = "--port=" + nodes.port(3);
    nodes.start(former::start, "older", "join", seed, port);
    assertThat(nodes.assertEnds("older")).isEqualTo(1);
    assertThat(nodes.log("older")).contains("admits only nodes that prove its key");
    nodes.start("stranger", "join", seed, port);
    assertThat(nodes.assertEnds("stranger")).isEqualTo(1);
    assertThat(nodes.log("stranger")).contains("this node has no password");
    nodes.start("n4", "join", seed, port, "--name=n4", "--set=requirepass-file=" + password);
    nodes.awaitService(3);
  }

  private static String name(int node) {
    return "n" + (node + 1);
  }

  private String[] server(int node) {
    var seeds = nodes.ports().subList(0, 3).stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    return new String[] {"server", "--name", name(node), "--port", "" + nodes.port(node), "--seeds", seeds, "--expect",
        "3"};
  }

  /** Each node sees all three, and has all its records. */
  private void awaitThreeNodes() {
    for (int node = 0; node < 3; node++) {
      int asked = node;
      Eventually.that(name(node) + " sees three nodes", LIMIT, () -> {
        var info = nodes.ask(asked, "INFO", "torc");
        return info.contains("catching_up:no") && info.lines().filter(line -> line.contains("state=up")).count() == 3;
      });
    }
  }

  private void write() {
    for (int i = 0; i < KEYS; i++) {
      assertThat(nodes.ask(i % 3, "SET", "former:" + i, "value " + i)).isEqualTo("OK");
      assertThat(nodes.ask(i % 3, "INCR", "counter:" + i % COUNTERS)).isEqualTo("" + (i / COUNTERS + 1));
    }
  }

  private void assertHasWhatTheFormerReleaseWrote() {
    for (int i = 0; i < KEYS; i++) {
      assertThat(nodes.ask(3, "GET", "former:" + i)).isEqualTo("value " + i);
    }
    for (int i = 0; i < COUNTERS; i++) {
      assertThat(nodes.ask(2, "INCR", "counter:" + i)).isEqualTo("" + (KEYS / COUNTERS + 1));
    }
  }
}
