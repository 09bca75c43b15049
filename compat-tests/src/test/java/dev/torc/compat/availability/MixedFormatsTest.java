package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.Load;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node with an empty directory does not know the format of the node that gets its first messages. */
@Tag("system")
@Timeout(600)
@OnEightCores
class MixedFormatsTest {
  private static final String PASSWORD = "the-password-of-the-cluster";
  private static final Duration LIMIT = Duration.ofSeconds(120);

  private final SingleNodes nodes = new SingleNodes("mixed", 3);
  private Path password;

  @Test
  void emptyNodesOfEachReleaseFindTheKeyAndTheirPlaceThroughTheOtherRelease() throws IOException {
    var former = FormerRelease.of(FormerRelease.FORMAT_6);
    password = Files.writeString(Cluster.fresh("mixed-password").resolve("password"), PASSWORD);
    nodes.logInWith(PASSWORD);
    try (nodes) {
      start(former::start, 0, "server");
      nodes.awaitService(0);
      try (var load = Load.lightlyThrough("mixed", nodes.ports().subList(0, 1), PASSWORD)) {
        start(Torc::start, 1, "join", address(0));
        nodes.awaitService(1);
        start(former::start, 2, "join", address(1));
        nodes.awaitSettled(0, load, "n1", "n2", "n3");
        var written = load.stop();
        assertThat(load.failures()).isEmpty();

        nodes.kill("n2");
        Files.move(nodes.home("n2"), nodes.home("lost"));
        start(Torc::start, 1, "join", address(2));
        nodes.awaitService(1);
        Eventually.that("n2 has caught up", LIMIT, () -> nodes.ask(1, "INFO", "torc").contains("catching_up:no"));
        assertThat(nodes.ask(1, "KV.TOPOLOGY")).contains(", 3 members");
        assertThat(written).isNotEmpty()
            .allSatisfy((key, value) -> assertThat(nodes.ask(1, "GET", key)).isEqualTo(value));
        assertThat(nodes.log("n2")).doesNotContain("the cluster's format is " + Format.CURRENT);
        assertThat(nodes.ask(1, "INFO")).contains("redis_version:7.4.0").doesNotContain("ReJSON");
        assertThat(nodes.ask(1, "EVAL", "return redis.REDIS_VERSION", "0")).isEqualTo("7.4.0");
        assertThat(nodes.ask(1, "JSON.SET", "document", "$", "1")).containsAnyOf("needs format 7", "unknown command");
        assertImportNamesWhatAStreamLoses();
      }
    }
  }

  @Test
  void aClusterWhoseFormatHasRisenRefusesANodeOfTheFormerReleaseWithTheReason() throws IOException {
    var former = FormerRelease.of(FormerRelease.FORMAT_6);
    password = Files.writeString(Cluster.fresh("mixed-password").resolve("password"), PASSWORD);
    nodes.logInWith(PASSWORD);
    try (nodes) {
      start(Torc::start, 0, "server");
      nodes.awaitService(0);
      start(former::start, 1, "join", address(0));

      assertThat(nodes.assertEnds("n2")).isEqualTo(1);
      assertThat(nodes.log("n2")).contains("the cluster has format 7, and this node has an older release, of format 6");
    }
  }

  private void assertImportNamesWhatAStreamLoses() {
    try (var source = RedisServer.startRecent("redis", "--repl-diskless-sync-delay", "0");
        var redis = source.connect()) {
      redis.call("XADD", "plain", "*", "f", "v");
      redis.call("XADD", "once", "IDMP", "producer", "1", "*", "f", "v");
      var imported = Torc.run("import", "redis://127.0.0.1:" + source.port(), "--port", "" + nodes.port(1), "--pass",
          PASSWORD, "--state", password.resolveSibling("state").toString());
      assertThat(imported.exit()).as(imported.text()).isEqualTo(2);
      assertThat(imported.text()).contains("a part of \"once\"", "needs format 7", "Imported 2 keys")
          .doesNotContain("plain");
    }
  }

  private String address(int node) {
    return "127.0.0.1:" + nodes.port(node);
  }

  private void start(SingleNodes.Launcher release, int node, String... command) {
    var name = "n" + (node + 1);
    var line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--name", name, "--port", "" + nodes.port(node), "--set", "requirepass-file=" + password));
    nodes.start(release, name, line.toArray(String[]::new));
  }
}
