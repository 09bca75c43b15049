package dev.torc.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.NodeLife;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The starts of real nodes, with their files and their proofs. */
class IdentityAtStartTest {
  private static final String PASSWORD = "the-password";
  private static final String GUARD = "requirepass=" + PASSWORD;
  private static final String JOIN = "topology.join=yes";
  private static final String REPLICAS = "cluster.replicas=2";

  @TempDir
  Path directory;
  private Nodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new Nodes(directory);
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  private void assertWaits(String node) {
    assertThat(nodes.ask(node, PASSWORD, "GET key")).startsWith("-LOADING");
    assertThat(nodes.http(node, "/live")).startsWith("200");
    assertThat(nodes.http(node, "/health")).startsWith("503");
    assertThat(NodeIdentity.isIn(nodes.data(node))).isFalse();
  }

  /** The first node has no seeds. Both are stopped, and it has lost its disk. */
  private void growFromOneAndLoseIt() throws IOException {
    nodes.start("a", GUARD, REPLICAS);
    nodes.await("a serves", () -> nodes.ask("a", PASSWORD, "SET key value").equals("+OK"));
    assertThat(nodes.ask("a", PASSWORD, "INFO torc")).doesNotContain("second cluster");
    nodes.start("b", GUARD, REPLICAS, JOIN, nodes.seeds("a"));
    nodes.await("b has its slots",
        () -> nodes.ask("b", PASSWORD, "KV.TOPOLOGY").contains("all slots are where they belong"));
    nodes.await("b warns", () -> nodes.ask("b", PASSWORD, "INFO torc").contains("a would found a second cluster"));
    nodes.stop("a");
    nodes.stop("b");
    DirectoryTree.delete(nodes.data("a"));
  }

  @Test
  void anEmptyNodeThatWaitsAnswersAndTakesNoLastingIdentity() {
    nodes.start("b", GUARD, JOIN, nodes.seeds("a"));
    nodes.start("a", GUARD, "cluster.expect=2");
    assertWaits("b");
    assertWaits("a");
    assertThat(nodes.log()).contains("this node waits: no node of the cluster answers at");

    nodes.start("c", GUARD, "cluster.expect=2", nodes.seeds("a"));
    nodes.awaitUp("a", PASSWORD, 3);
    assertThat(NodeIdentity.isIn(nodes.data("a"))).isTrue();
    assertThat(nodes.data("a").resolve("torc.founder")).doesNotExist();
  }

  @Test
  void aFounderWithoutWritesBecomesTheMemberThatANoticeNames() throws IOException {
    growFromOneAndLoseIt();
    nodes.start("a", GUARD, REPLICAS);
    nodes.start("b", GUARD, REPLICAS, JOIN);

    nodes.await("a is its former self", () -> nodes.log().contains("takes over its identity"));
    nodes.await("b reads from both", () -> nodes.ask("b", PASSWORD, "GET key").equals("'value'"));
    assertThat(nodes.data("a").resolve("torc.claim")).doesNotExist();
  }

  @Test
  void aNotifiedFounderWithWritesStopsUntilTheOperatorChooses() throws Exception {
    growFromOneAndLoseIt();
    var ended = new CompletableFuture<NodeLife.End>();
    var life = OneNode.await(NodeLife.start(nodes.config("a", GUARD, REPLICAS), ended::complete));
    try (var client = RespClient.to(nodes.clientPort("a"))) {
      client.ask("AUTH " + PASSWORD);
      nodes.await("a serves", () -> client.ask("SET other new").equals("+OK"));
      nodes.start("b", GUARD, REPLICAS, JOIN);
      assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(NodeLife.End.FAILED);
    } finally {
      OneNode.await(life.halt());
    }
    nodes.stop("b");

    assertThatThrownBy(() -> nodes.start("a", GUARD, REPLICAS)).hasMessageContaining("a member of the older cluster");
    Files.delete(nodes.data("a").resolve("torc.claim"));
    nodes.start("a", GUARD, REPLICAS);
    assertThat(nodes.ask("a", PASSWORD, "GET other")).isEqualTo("'new'");
  }

  @Test
  void aDamagedIdentityOrKeyCostsNoData() throws IOException {
    nodes.start("a", GUARD);
    nodes.await("a serves", () -> nodes.ask("a", PASSWORD, "SET key value").equals("+OK"));
    nodes.stop("a");
    var identity = NodeIdentity.inDirectory(nodes.data("a"));
    Files.writeString(nodes.data("a").resolve("torc.node"), "damaged");
    Files.writeString(nodes.data("a").resolve("torc.key"), "damaged");
    nodes.start("a", GUARD);

    assertThat(NodeIdentity.inDirectory(nodes.data("a")))
        .isEqualTo(new NodeIdentity(identity.id(), identity.generation() + 1));
    assertThat(nodes.ask("a", PASSWORD, "GET key")).isEqualTo("'value'");
    assertThat(nodes.ask("a", PASSWORD, "INFO torc")).contains("cluster_key:demanded");
  }

  @Test
  void theJoinTheStatusAndAMetricNamePoliciesThatDiffer() {
    nodes.start("a", REPLICAS, "cluster.policies=[{prefix = cart, conflict = latest}]");
    nodes.await("a serves", () -> nodes.ask("a", "", "SET key value").equals("+OK"));
    nodes.start("b", REPLICAS, JOIN, nodes.seeds("a"));
    nodes.await("a warns", () -> nodes.ask("a", "", "INFO torc").contains("cluster.policies differs between a and b"));
    assertThat(nodes.log()).contains("for the prefixes 'cart'");
    assertThat(nodes.http("a", "/metrics")).containsPattern("torc_peers_other_policies\\S* 1");
    nodes.ask("a", "", "KV.POLICY SET cart CONFLICT LATEST");
    nodes.await("both agree", () -> !nodes.ask("a", "", "INFO torc").contains("cluster.policies"));
  }

  @Test
  void theStatusNamesDefaultLevelsThatDifferAndKeysWithTwoReplicas() {
    nodes.start("a", "cluster.replicas=3");
    nodes.await("a serves", () -> nodes.ask("a", "", "SET key value").equals("+OK"));
    assertThat(nodes.ask("a", "", "INFO torc")).doesNotContain("levels differ", "2 replicas");
    nodes.start("b", "cluster.replicas=3", JOIN, nodes.seeds("a"), "cluster.write-level=quorum");
    nodes.await("a warns", () -> nodes.ask("a", "", "INFO torc").contains("2 replicas"));
    assertThat(nodes.ask("a", "", "INFO torc")).contains("the default levels differ: a has auto, b has auto and quorum",
        "each key has 2 replicas, so one dead replica stops its keys; add a third node");
  }
}
