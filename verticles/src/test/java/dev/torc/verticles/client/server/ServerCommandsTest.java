package dev.torc.verticles.client.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServerCommandsTest extends SharedNode {
  private static String port;

  @BeforeAll
  static void start() {
    node = OneNode.start(directory.resolve("node"));
    port = "" + node.config().clusterPort().number();
  }

  @Test
  void infoSaysThatReadsFoundSiblings() {
    try (var fresh = OneNode.start(directory.resolve("fresh")); var other = fresh.connect()) {
      other.askAll("KV.LEVEL READ quorum", "KV.SET cart milk CONTEXT  LEVEL QUORUM",
          "KV.SET cart bread CONTEXT  LEVEL QUORUM", "GET cart", "GET other");
      assertThat(other.ask("INFO consistency")).contains("# Consistency").contains("\r\nsiblings:1\r\n");
    }
  }

  @Test
  void infoHasWhatClientsRead() {
    client.ask("SET a 1");
    assertThat(client.ask("INFO")).contains("redis_version:8.8.0\r\n", "module:name=ReJSON,ver=80800,",
        "redis_mode:cluster\r\n",
        "tcp_port:" + node.config().client().port() + "\r\n", "run_id:", "role:master\r\n", "loading:0\r\n",
        "connected_clients:",
        "master_repl_offset:0\r\n", "connected_slaves:0\r\n", "cluster_enabled:1\r\n", "db0:keys=1,", "# Torc\r\n",
        "torc_ready:1\r\n", "ring_nodes:1\r\n");
  }

  @Test
  void infoCountsTheKeysThatExpireAndTheirAverageTtl() {
    try (var fresh = OneNode.start(directory.resolve("expiring")); var other = fresh.connect()) {
      other.askAll("SET a 1", "SET b 1 EX 1000", "SET c 1 EX 3000");
      assertThat(other.ask("INFO keyspace"))
          .containsPattern("db0:keys=3,expires=2,avg_ttl=(1[89]\\d{5}|2000\\d{3})\r\n");
    }
  }

  @Test
  void infoReturnsOnlyTheRequestedSections() {
    assertThat(client.ask("INFO server")).startsWith("'# Server\r\n").doesNotContain("# Clients");
    assertThat(client.ask("INFO KEYSPACE replication")).contains("# Keyspace", "# Replication").doesNotContain("# Cpu");
    assertThat(client.ask("INFO nonsense")).isEqualTo("''");
  }

  @Test
  void infoIsTextForPeopleInResp3() {
    client.ask("HELLO 3");
    assertThat(client.ask("INFO server")).startsWith("='# Server");
    assertThat(client.ask("CLUSTER INFO")).startsWith("='cluster_state:ok\r\n").contains("\r\ncluster_enabled:1\r\n");
    assertThat(client.ask("CLUSTER NODES")).startsWith("='");
    assertThat(client.ask("CLIENT LIST")).startsWith("='id=");
  }

  @Test
  void configReturnsWhatBenchmarksRead() {
    assertThat(client.askAll("CONFIG GET save", "CONFIG GET appendonly", "CONFIG GET none-such", "CONFIG GET MAXMEM*"))
        .containsExactly("['save', '']", "['appendonly', 'yes']", "[]",
            "['maxmemory', '0', 'maxmemory-policy', 'noeviction']");
  }

  @Test
  void configSetChangesAllSettingsOrNone() {
    assertThat(client.askAll("CONFIG SET maxclients 5000 port 1", "CONFIG GET maxclients", "CONFIG SET nonsense 1",
        "CONFIG SET maxclients 0", "CONFIG SET appendonly yes", "CONFIG SET maxclients 4000", "CONFIG GET maxclients"))
        .containsExactly(
            "-ERR CONFIG SET failed (possibly related to argument 'port') - can't set immutable config",
            "['maxclients', '10000']",
            "-ERR Unknown option or number of arguments for CONFIG SET - 'nonsense'",
            "-ERR CONFIG SET failed (possibly related to argument 'maxclients') - "
                + "argument must be between 1 and 1000000 inclusive",
            "+OK", "+OK", "['maxclients', '4000']");
  }

  @Test
  void aParameterIsSetOnceInOneCommand() {
    assertThat(client.askAll("CONFIG SET maxclients 4000 maxclients 5000", "CONFIG SET port 1 port 2"))
        .containsExactly(
            "-ERR CONFIG SET failed (possibly related to argument 'maxclients') - duplicate parameter",
            "-ERR CONFIG SET failed (possibly related to argument 'port') - duplicate parameter");
  }

  @Test
  void classesOfEventsAreKeptForEveryConnectionInTheFormOfRedis() {
    try (var other = node.connect()) {
      assertThat(client.askAll("CONFIG SET notify-keyspace-events Egx", "CONFIG SET notify-keyspace-events E?"))
          .containsExactly("+OK", "-ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - "
              + "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
      assertThat(other.askAll("CONFIG GET notify-keyspace-events", "CONFIG SET notify-keyspace-events mKEAn",
          "CONFIG GET notify-keyspace-events"))
          .containsExactly("['notify-keyspace-events', 'gxE']", "+OK", "['notify-keyspace-events', 'AKEm']");
    }
  }

  @Test
  void resetStatSetsTheCountersOfInfoToZeroAndLeavesTheMetrics() {
    client.askAll("GET none-such", "INCR counter", "NOSUCH");
    assertThat(client.ask("INFO commandstats")).contains("cmdstat_incr:calls=1,usec=");
    assertThat(client.ask("DEL counter")).isEqualTo(":1");
    assertThat(client.askAll("CONFIG RESETSTAT", "INCRBY counter x")).first().isEqualTo("+OK");
    assertThat(client.ask("INFO stats")).contains("\r\ntotal_commands_processed:2\r\n", "\r\nkeyspace_misses:0\r\n",
        "\r\ntotal_connections_received:0\r\n", "\r\ntotal_error_replies:1\r\n");
    assertThat(client.ask("INFO commandstats")).doesNotContain("cmdstat_incr:").contains(
        "cmdstat_incrby:calls=0,usec=", ",rejected_calls=1,failed_calls=0\r\n");
    assertThat(client.ask("INFO")).doesNotContain("# Commandstats");
  }

  @Test
  void infoNamesTheHottestKeysIfItIsAskedForThem() {
    client.ask("SELECT 3");
    client.askAll(Collections.nCopies(1_000, "GET hot\"key").toArray(String[]::new));
    assertThat(client.ask("INFO hotkeys")).containsPattern(
        "# Hotkeys\r\nhotkey0:requests_per_second=\\d+,share=\\d+\\.\\d,db=3,key=\"hot\\\\\"key\"\r\n");
    assertThat(client.ask("INFO")).doesNotContain("# Hotkeys");

    client.askAll("ACL SETUSER figures on nopass +info +eval", "ACL SETUSER reader on nopass +info %R~hot*");
    assertThat(client.askAll("AUTH reader any", "INFO hotkeys").getLast()).contains("hotkey0");
    assertThat(client.askAll("AUTH figures any", "INFO all", "EVAL return(redis.call('INFO','hotkeys')) 0"))
        .as("a user that may not read the key").noneMatch(it -> it.contains("hotkey0") || it.startsWith("-"));
  }

  /** It runs last, because INFO would name its keys as the hottest ones. */
  @Test
  @Order(Integer.MAX_VALUE)
  void hotKeysRanksByRequestsAndHasNoFigureThatIsNotCounted() {
    assertThat(client.ask("HOTKEYS START METRICS 2 CPU NET COUNT 1 SLOTS 3 12182 7 8")).isEqualTo("+OK");
    client.askAll(Collections.nCopies(1_000, "MGET foo bar bar").toArray(String[]::new));
    assertThat(client.ask("HOTKEYS STOP")).isEqualTo("+OK");
    var report = client.ask("HOTKEYS GET");
    assertThat(report).contains("'tracking-active', :0, 'sample-ratio', :50, 'selected-slots', [[:7, :8], [:12182]]",
        "total-cpu-time-user-ms").containsPattern("'by-requests', \\['foo', :\\d+]").doesNotContain("by-cpu", "by-net");
    client.askAll(Collections.nCopies(200, "GET foo").toArray(String[]::new));
    assertThat(client.askAll("HOTKEYS GET", "HOTKEYS RESET", "HOTKEYS GET")).containsExactly(report, "+OK", "nil");
  }

  @Test
  void slotStatsCountTheKeysOfSlotsAndRefuseOtherMetrics() {
    client.askAll("FLUSHALL", "MSET {foo}1 a {foo}2 b bar c", "INFO keyspace");
    assertThat(client.askAll("CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 2", "CLUSTER SLOT-STATS SLOTSRANGE 5060 5061",
        "CLUSTER SLOT-STATS ORDERBY key-count ASC LIMIT 1", "CLUSTER SLOT-STATS ORDERBY CPU-USEC")).containsExactly(
            "[[:12182, ['key-count', :2]], [:5061, ['key-count', :1]]]",
            "[[:5060, ['key-count', :0]], [:5061, ['key-count', :1]]]", "[[:0, ['key-count', :0]]]",
            "-ERR Unrecognized sort metric for ORDERBY.");
  }

  @Test
  void aCommandOfAFeatureThatTorcLacksSaysSo() {
    assertThat(client.askAll("ft.search index *", "VADD v", "ARSET a 0 x", "TS.ADD t * 1", "BF.ADD b x"))
        .zipSatisfy(List.of("search", "vector sets", "arrays", "time series", "probabilistic types"),
            (reply, feature) -> assertThat(reply).startsWith("-ERR unknown command").endsWith("Redis's " + feature));
  }

  @Test
  void slotsOfKeysAreThoseOfTheRedisClusterSpecification() {
    assertThat(client.askAll("CLUSTER KEYSLOT {user1000}.following", "CLUSTER KEYSLOT foo{}{bar}",
        "CLUSTER KEYSLOT foo{{bar}}zap")).containsExactly(":3443", ":8363", ":4015");
  }

  @Test
  void theSlotMapCoversAllSlotsAndNamesThisNode() {
    String id = client.ask("CLUSTER MYID");
    String slots = "[[:0, :16383, ['127.0.0.1', :" + port + ", " + id + ", []]]]";
    assertThat(id).hasSize(42);
    assertThat(client.askAll("CLUSTER SLOTS", "HELLO 3", "CLUSTER SLOTS")).first().isEqualTo(slots);
    assertThat(client.ask("CLUSTER SLOTS")).isEqualTo(slots);
  }

  @Test
  void shardsAreMapsInResp3AndTheirPairsInRowInResp2() {
    String id = client.ask("CLUSTER MYID");
    String node = "'id', " + id + ", 'port', :" + port + ", 'ip', '127.0.0.1', 'endpoint', '127.0.0.1', "
        + "'role', 'master', 'replication-offset', :0, 'health', 'online'";
    assertThat(client.ask("CLUSTER SHARDS")).isEqualTo("[['slots', [:0, :16383], 'nodes', [[" + node + "]]]]");
    client.ask("HELLO 3");
    assertThat(client.ask("CLUSTER SHARDS")).isEqualTo("[{'slots', [:0, :16383], 'nodes', [{" + node + "}]}]");
  }

  @Test
  void theNodesAreALineEach() {
    String id = client.ask("CLUSTER MYID").replace("'", "");
    assertThat(client.ask("CLUSTER NODES")).isEqualTo("'" + id + " 127.0.0.1:" + port + "@"
        + node.config().peer().port() + " myself,master - 0 0 1 connected 0-16383\n'");
    assertThat(client.ask("CLUSTER INFO")).contains("cluster_state:ok\r\n", "cluster_slots_assigned:16384\r\n",
        "cluster_known_nodes:1\r\n", "cluster_size:1\r\n");
    assertThat(client.askAll("CLUSTER LINKS", "CLUSTER REPLICAS " + id, "CLUSTER REPLICAS nobody"))
        .containsExactly("[]", "[]", "-ERR Unknown node nobody");
  }

  @Test
  void aNodeBoundToAllAddressesAnnouncesTheOneThatTheClientUsed() {
    try (var open = OneNode.start(directory.resolve("open"), Map.of("bind", "0.0.0.0")); var other = open.connect()) {
      assertThat(other.ask("CLUSTER SLOTS")).contains("['127.0.0.1', :" + open.config().clusterPort().number());
      assertThat(other.ask("CLUSTER NODES")).contains(" 127.0.0.1:" + open.config().clusterPort().number());
    }
  }

  @Test
  void beforeTheClusterHasFormedTheNodeKnowsItselfAndNoSlots() {
    try (var lonely = OneNode.start(directory.resolve("lonely"), Map.of("cluster.expect", "2"));
        var other = lonely.connect()) {
      assertThat(other.ask("CLUSTER SLOTS")).isEqualTo("[]");
      assertThat(other.ask("CLUSTER INFO")).contains("cluster_state:fail", "cluster_slots_assigned:0");
      assertThat(other.ask("CLUSTER NODES")).contains("myself,master - 0 0 1 connected\n");
      assertThat(other.ask("CLUSTER SHARDS")).startsWith("[['slots', [], 'nodes', [['id', ");
      assertThat(other.ask("GET a")).startsWith("-LOADING ");
      assertThat(other.ask("INFO persistence")).contains("\r\nloading:1\r\n");
      assertThat(other.ask("INFO torc")).contains("torc_ready:0").contains("state=founding");
      assertThat(other.ask("WAIT 1 0")).isEqualTo(":0");
    }
  }

  @Test
  void theCommandTableIsReadable() {
    assertThat(client.ask("COMMAND DOCS get")).startsWith("['get', ['summary', '").contains("'arguments', [");
    assertThat(client.ask("COMMAND DOCS")).contains("'cluster|slots'", "'kv.scan'");
    assertThat(client.ask("COMMAND INFO get nonsense")).startsWith("[['get', :2, [").endsWith(", nil]");
    int count = Integer.parseInt(client.ask("COMMAND COUNT").substring(1));
    client.send("COMMAND");
    assertThat(count).isGreaterThan(40);
    assertThat(client.read()).contains("['kv.scan', ");
    assertThat(client.ask("COMMAND GETKEYS MSET a 1 b 2")).isEqualTo("['a', 'b']");
  }

  @Test
  void timeIsSecondsAndMicroseconds() {
    assertThat(client.ask("TIME")).matches("\\['[0-9]{10}', '[0-9]{1,6}'\\]");
  }
}
