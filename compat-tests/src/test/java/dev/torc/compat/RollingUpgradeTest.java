package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes of an earlier release are upgraded one after another. Then the cluster changes its nodes. */
@Tag("quiet")
@Timeout(1200)
@Tag("system")
class RollingUpgradeTest {
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final int KEYS = 500;
  private static final int COUNTERS = 10;
  private static final String PASSWORD = "the-password-of-the-cluster";

  private final SingleNodes nodes = new SingleNodes("upgrade", 4);

  @Test
  void clientsSeeNoErrorDuringAnUpgradeAndTheChangeOfNodesAfterIt() {
    var former = FormerRelease.of(FormerRelease.FORMAT_1);
    try (nodes) {
      for (int node = 0; node < 3; node++) {
        nodes.start(former::start, name(node), server(node));
      }
      awaitThreeNodes();
      write();
      try (var load = Load.lightlyThrough("upgrade", nodes.ports())) {
        load.awaitProgress(100);
        for (int node = 0; node < 3; node++) {
          nodes.stop(name(node));
          nodes.start(name(node), server(node));
          awaitThreeNodes();
          load.awaitProgress(100);
        }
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

  /** The password is in no configuration, so the nodes know only its hash. */
  @Test
  void aClusterWithAPasswordDemandsItsKeyAfterTheUpgradeWithoutANewSetting() throws IOException {
    var former = FormerRelease.of(FormerRelease.FORMAT_2);
    var file = Files.writeString(Cluster.fresh("upgrade-password").resolve("password"), PASSWORD);
    try (nodes) {
      for (int node = 0; node < 3; node++) {
        nodes.start(former::start, name(node), server(node));
      }
      awaitThreeNodes();
      Eventually.that("the password is set", LIMIT,
          () -> nodes.ask(0, "CONFIG", "SET", "requirepass", PASSWORD).equals("OK"));
      nodes.logInWith(PASSWORD);
      for (int node = 1; node < 3; node++) {
        int asked = node;
        Eventually.that("all ask for it", LIMIT, () -> nodes.ask(asked, "AUTH", PASSWORD).equals("OK"));
      }
      try (var load = Load.lightlyThrough("upgrade", nodes.ports().subList(0, 3), PASSWORD)) {
        restart(0, Torc::start, load);
        assertThat(nodes.ask(0, "INFO", "torc")).contains("does not demand its key yet; upgrade n2, n3");
        restart(0, former::start, load);
        for (int node = 0; node < 3; node++) {
          restart(node, Torc::start, load);
        }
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

  private void restart(int node, SingleNodes.Launcher release, Load load) {
    nodes.stop(name(node));
    nodes.start(release, name(node), server(node));
    awaitThreeNodes();
    load.awaitProgress(30);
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
