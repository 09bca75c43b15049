package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.NetworkedCluster;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.resp.KvReply;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first of three nodes is isolated from the others. Each test leaves them connected. */
@Tag("system")
@OnEightCores
class NetworkPartitionTest {
  private static final int PEER_PORT = 17_001;

  private static NetworkedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = NetworkedCluster.start("partition", 3);
    for (int node = 0; node < 3; node++) {
      awaitCounts(node);
    }
  }

  /** The first strong operation of a node loads classes. On a busy machine that takes longer than a request may. */
  private static void awaitCounts(int node) {
    Eventually.that("node " + node + " counts", Duration.ofSeconds(60), () -> {
      try (var socket = cluster.connect(node)) {
        return socket.call("INCR", "first") instanceof Long;
      }
    });
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @AfterEach
  void heal() {
    cluster.network().heal();
    cluster.awaitAllUp();
  }

  /** Checks the error for a level that cannot be reached. A write that was sent may have been applied. */
  private static void assertRefused(Object reply, String... codes) {
    assertThat(reply).isInstanceOf(ErrorReply.class);
    assertThat(((ErrorReply) reply).text().split(" ")[0]).isIn((Object[]) codes);
  }

  private static void assertOnlyOneReplicaAnswers(RespSocket minority, String key) {
    assertRefused(minority.call("GET", key), "NOREPLICAS", "CLUSTERDOWN");
    assertRefused(minority.call("KV.GET", key, "LEVEL", "QUORUM"), "NOREPLICAS", "CLUSTERDOWN");
    assertRefused(minority.call("KV.GET", key, "R", "2"), "NOREPLICAS", "CLUSTERDOWN");
    assertRefused(minority.call("KV.GET", key, "LEVEL", "ALL"), "NOREPLICAS", "CLUSTERDOWN");
    assertRefused(minority.call("KV.GET", key, "LEVEL", "STRONG"), "NOREPLICAS", "CLUSTERDOWN");
    for (var level : List.of("QUORUM", "ALL", "2", "LOCAL_QUORUM", "STRONG")) {
      assertRefused(minority.call("KV.SET", key + ":refused", "v", "LEVEL", level), "NOREPLICAS", "CLUSTERDOWN",
          "UNCERTAIN");
    }
    assertRefused(minority.call("SET", key + ":refused", "v"), "NOREPLICAS", "CLUSTERDOWN", "UNCERTAIN");
    assertRefused(minority.call("INCR", key + ":counter"), "NOREPLICAS", "CLUSTERDOWN", "UNCERTAIN");
    assertRefused(minority.call("SET", key + ":lock", "v", "NX"), "NOREPLICAS", "CLUSTERDOWN", "UNCERTAIN");
    assertThat(KvReply.call(minority, "KV.GET", key, "LEVEL", "ONE").fields()).containsEntry("level", "one")
        .containsEntry("replicas", 1L);
  }

  @Test
  void whatBothSidesWroteAreSiblingsUntilAWriteThatSawBothResolvesThem() {
    try (var minority = cluster.connect(0); var majority = cluster.connect(1)) {
      KvReply.call(minority, "KV.SET", "parted", "base", "LEVEL", "ALL");
      String seen = KvReply.call(majority, "KV.GET", "parted", "LEVEL", "ALL").context();
      cluster.network().isolate(0);
      // A node that has just started may consider its own disk slow and ask a peer. So both sides must first
      // notice which nodes they cannot reach.
      assertNoticed(minority);
      assertNoticed(majority);
      KvReply.call(minority, "KV.SET", "parted", "ours", "CONTEXT", seen, "LEVEL", "ONE");
      KvReply.call(majority, "KV.SET", "parted", "theirs", "CONTEXT", seen, "LEVEL", "ONE");
      assertThat(KvReply.call(minority, "KV.GET", "parted", "LEVEL", "ONE").siblings()).containsExactly("ours");
      assertThat(KvReply.call(majority, "KV.GET", "parted").siblings()).containsExactly("theirs");
      cluster.network().heal();
      cluster.awaitAllUp();
      assertResolvable("parted");
    }
  }

  private static void assertNoticed(RespSocket side) {
    Eventually.that("the unreachable nodes are known", Duration.ofSeconds(60),
        () -> side.call("KV.SET", "noticed", "v", "LEVEL", "ALL") instanceof ErrorReply refused
            && refused.text().startsWith("NOREPLICAS") && refused.text().contains("can be reached"));
  }

  private static void assertResolvable(String key) {
    String seen = "";
    String latest = "";
    for (int node = 0; node < 3; node++) {
      try (var socket = cluster.connect(node)) {
        var found = KvReply.call(socket, "KV.GET", key, "LEVEL", "ALL");
        assertThat(found.siblings()).containsExactly("theirs", "ours");
        latest = found.value();
        seen = found.context();
      }
    }
    assertThat(latest).isEqualTo("theirs");
    for (int node = 0; node < 3; node++) {
      try (var socket = cluster.connect(node)) {
        assertThat(socket.call("GET", key)).isEqualTo("theirs");
        assertThat(KvReply.call(socket, "KV.GET", key).siblings()).containsExactly("theirs", "ours");
      }
    }
    try (var socket = cluster.connect(2)) {
      KvReply.call(socket, "KV.SET", key, "merged", "CONTEXT", seen);
    }
    for (int node = 0; node < 3; node++) {
      try (var socket = cluster.connect(node)) {
        assertThat(KvReply.call(socket, "KV.GET", key, "LEVEL", "ALL").siblings()).containsExactly("merged");
        assertThat(KvReply.call(socket, "KV.GET", key, "LEVEL", "ONE").siblings()).containsExactly("merged");
      }
    }
  }

  /** A client has one event loop, so each node gets more clients than it has loops. */
  @Test
  void connectionsThatAFirewallHasForgottenAreReplacedOnAllLoopsAndEndedAtBothEnds() {
    var network = cluster.network();
    Eventually.that("each of four loops has two links", Duration.ofSeconds(60),
        () -> network.connectionsTo(PEER_PORT).size() == 3 * 4 * 2);
    var forgotten = network.connectionsTo(PEER_PORT);
    network.forget(forgotten);
    Eventually.that("no node keeps a forgotten connection", Duration.ofSeconds(30),
        () -> Collections.disjoint(network.connectionsTo(PEER_PORT), forgotten));
    for (int client = 0; client < 3 * 8; client++) {
      try (var socket = cluster.connect(client / 8)) {
        assertThat(KvReply.call(socket, "KV.SET", "forgotten" + client, "v", "LEVEL", "ALL").fields())
            .containsEntry("replicas", 3L);
      }
    }
  }

  @Test
  void theMinorityNeverGivesLessThanWasAskedBeforeAndAfterItKnowsOfThePartition() {
    try (var minority = cluster.connect(0)) {
      KvReply.call(minority, "KV.SET", "level", "v", "LEVEL", "ALL");
      cluster.network().isolate(0);
      assertOnlyOneReplicaAnswers(minority, "level");
      cluster.awaitSeen(0, 1);
      assertOnlyOneReplicaAnswers(minority, "level");
    }
  }

  @Test
  void theMajorityGoesOnCountingAndTheMinorityCountsOnlyAfterwards() {
    try (var minority = cluster.connect(0); var majority = cluster.connect(1); var third = cluster.connect(2)) {
      assertThat(minority.call("INCR", "counted")).isEqualTo(1L);
      cluster.network().isolate(0);
      cluster.awaitSeen(0, 1);
      cluster.awaitSeen(1, 2);
      cluster.awaitSeen(2, 2);
      assertThat(majority.call("INCR", "counted")).isEqualTo(2L);
      assertThat(third.call("INCR", "counted")).isEqualTo(3L);
      assertRefused(minority.call("INCR", "counted"), "NOREPLICAS", "CLUSTERDOWN");
      assertThat(majority.call("INCR", "counted")).isEqualTo(4L);
      cluster.network().heal();
      cluster.awaitAllUp();
      assertThat(minority.call("INCR", "counted")).isEqualTo(5L);
      assertThat(third.call("GET", "counted")).isEqualTo("5");
    }
  }

  @Test
  void aReplicaThatIsCutOffAnswersReadsOfLevelOneFromWhatItHas() {
    try (var minority = cluster.connect(0); var majority = cluster.connect(2)) {
      assertThat(KvReply.call(minority, "KV.SET", "old", "1", "LEVEL", "ALL").fields()).containsEntry("replicas", 3L);
      cluster.network().isolate(0);
      // Until then, the isolated node might be the one that writes, as above.
      assertNoticed(majority);
      assertThat(majority.call("SET", "old", "2")).isEqualTo("OK");
      assertThat(minority.call("KV.LEVEL", "READ", "ONE")).isEqualTo("OK");
      assertThat(minority.call("GET", "old")).isEqualTo("1");
      assertThat(minority.call("KV.LEVEL", "READ", "DEFAULT")).isEqualTo("OK");
      assertRefused(minority.call("GET", "old"), "NOREPLICAS", "CLUSTERDOWN");
    }
  }
}
