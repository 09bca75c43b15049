package dev.torc.verticles.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.verticles.admission.Nodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator reads while nothing is wrong. */
@Tag("system")
class OperatorViewTest {
  @TempDir
  Path directory;

  @Test
  void elementsAreNoKeysAndScrapesLogNoWarning() {
    try (var nodes = new Nodes(directory)) {
      nodes.start("a");
      nodes.ask("a", "", "RPUSH list 1 2 3");
      nodes.ask("a", "", "LLEN list");
      assertThat(nodes.http("a", "/health")).startsWith("200");
      assertThat(nodes.http("a", "/metrics").lines()).contains("torc_keys 1.0");
      assertThat(nodes.ask("a", "", "INFO torc")).contains("keys=1,");
      assertThat(nodes.log()).doesNotContain("already registered");
    }
  }

  /** With this threshold, the detector needs about 6 s. It needs as long after uneven heartbeats. */
  @Test
  @Tag("long")
  void aNodeCanBeRemovedJustAfterItsStopAndIsNotTakenForOneOfAnotherCluster() throws Exception {
    try (var nodes = new Nodes(directory)) {
      var names = List.of("a", "b", "c", "d");
      names.forEach(name -> nodes.start(name, nodes.seeds("a", "b", "c", "d"), "cluster.expect=4", "cluster.replicas=3",
          "gossip.suspect-at=100"));
      names.forEach(name -> nodes.await("it is ready", () -> nodes.http(name, "/health").startsWith("200")));
      nodes.awaitUp("a", "", 4);
      assertThat(nodes.ask("a", "", "KV.TOPOLOGY REMOVE d")).startsWith("-ERR d is up");
      nodes.stop("d");
      assertThat(nodes.ask("a", "", "KV.TOPOLOGY REMOVE d")).isEqualTo("+OK");
      try (var former = RawPeer.to(nodes.config("a").peer().port())) {
        former.send(new PeerHello("torc", RawPeer.ID, Format.CURRENT).encode());
        assertThat(former.receiveBytes()).isEmpty();
      }
      assertThat(nodes.log()).doesNotContain("a node of another cluster");
    }
  }
}
