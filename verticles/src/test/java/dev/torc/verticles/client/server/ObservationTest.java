package dev.torc.verticles.client.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.RedisVersion;
import dev.torc.verticles.NodeLife;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** SLOWLOG, MONITOR, and the figures of a node. */
class ObservationTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory.resolve("node"),
        Map.of("request.timeout", "30 s", "client.standalone", "yes", "client.output-pause",
            "64 KiB", "client.output-limit", "1 MiB", "client.max-bulk", "256 KiB"));
  }

  @BeforeEach
  void logEverything() {
    client.askAll("CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 128", "SLOWLOG RESET");
  }

  private static long number(String before, String text) {
    return Pattern.compile(Pattern.quote(before) + "(\\d+)").matcher(text).results()
        .mapToLong(found -> Long.parseLong(found.group(1))).findFirst().orElseThrow(() -> new AssertionError(text));
  }

  @Test
  void theSlowLogHasTheLatestCommandsAboveItsThreshold() {
    client.ask("CLIENT SETNAME shop");
    client.ask("SET long " + "v".repeat(130));
    assertThat(client.ask("SLOWLOG GET 1")).matches("\\[\\[:\\d+, :\\d+, :\\d+, \\['SET', 'long', 'v{128}"
        + "\\.\\.\\. \\(2 more bytes\\)'], '127.0.0.1:" + client.localPort() + "', 'shop']]");
    client.ask("MGET" + " k".repeat(40));
    assertThat(client.ask("SLOWLOG GET 1")).contains("'k', '... (10 more arguments)']");
    assertThat(client.askAll("CONFIG SET slowlog-max-len 2", "SLOWLOG LEN")).containsExactly("+OK", ":2");
    client.askAll("CONFIG SET slowlog-log-slower-than 600000000", "SLOWLOG RESET", "GET long");
    assertThat(client.ask("SLOWLOG LEN")).isEqualTo(":0");
  }

  @Test
  void neitherTheSlowLogNorAMonitorShowsAPassword() {
    try (var monitor = node.connect()) {
      assertThat(monitor.ask("MONITOR")).isEqualTo("+OK");
      client.askAll("ACL SETUSER ann on >hunter2 +@all ~* &*", "AUTH ann hunter2", "HELLO 2 AUTH ann hunter2",
          "CONFIG SET masterauth hunter2", "AUHT hunter2", "SELECT 3", "SET a \"\n");
      var lines = monitor.read(4);
      assertThat(lines.getFirst()).endsWith("\"AUTH\" \"(redacted)\" \"(redacted)\"");
      assertThat(lines.getLast()).matches("\\+\\d+\\.\\d{6} \\[3 127.0.0.1:" + client.localPort() + "] .*")
          .endsWith("\"SET\" \"a\" \"\\\"\\n\"");
      assertThat(lines + client.ask("SLOWLOG GET -1") + client.ask("KV.SLOWLOG 128")).contains("'SETUSER', 'ann'")
          .doesNotContain("hunter2");

    }
  }

  @Test
  void aUserSeesOnlyTheKeysAndChannelsThatItMayRead() {
    client.ask("ACL SETUSER audit on >pw +@all %R~cart:* &news");
    try (var audit = node.connect()) {
      assertThat(audit.askAll("AUTH audit pw", "MONITOR")).containsExactly("+OK", "+OK");
      client.ask("EVAL redis.call('GET',KEYS[1]) 1 salary");
      List.of("SET salary 9", "PUBLISH board fired", "MGET" + " cart:1".repeat(200) + " salary", "SET cart:1 milk")
          .forEach(client::ask);
      assertThat(audit.read()).endsWith("\"SET\" \"cart:1\" \"milk\"");
      for (var command : List.of("SLOWLOG GET -1", "KV.SLOWLOG 128")) {
        assertThat(audit.ask(command)).contains("'cart:1', 'milk'", "['SET', '(redacted)']").doesNotContain("salary",
            "fired");
      }
    }
  }

  /** The script runs again after it has lacked the size of the database. */
  @Test
  void aMonitorSeesEachCommandOfAScriptOnceAlsoIfItRunsAgainOrIsRepeated() {
    try (var monitor = node.connect()) {
      monitor.ask("MONITOR");
      var once = "KV.ONCE shown " + (System.currentTimeMillis() + 30_000);
      var script = "EVAL redis.call('SELECT',2)redis.call('INCR','n')redis.call('DBSIZE') 0";
      List.of(once + " 1 " + script, once + " 2 " + script, "PING").forEach(client::ask);

      var lines = monitor.read(6);
      assertThat(lines).map(line -> line.split("\"", -1)[1]).containsExactly("EVAL", "SELECT", "INCR", "DBSIZE", "EVAL",
          "PING");
      assertThat(lines.get(2)).endsWith(" [2 lua] \"INCR\" \"n\"");
    }
  }

  @Test
  void aMonitorSeesTheNumberOfTheCommandsThatALongScriptHasNoRoomFor() {
    try (var monitor = node.connect()) {
      monitor.ask("MONITOR");
      client.ask("EVAL for\ti=1,600\tdo\tredis.call('ECHO',('x'):rep(1004))end 0");

      assertThat(monitor.read(1 + 512 + 1).getLast()).endsWith("\"... (88 more commands)\"");
    }
  }

  @Test
  void aMonitorThatDoesNotReadIsClosed() {
    try (var monitor = node.connect()) {
      monitor.ask("MONITOR");

      var large = "EXISTS" + (" " + "k".repeat(1_000)).repeat(100);
      assertThat(client.ask("CLIENT LIST")).contains(" flags=O ");
      assertThat(IntStream.range(0, 2_000)
          .anyMatch(i -> !client.askAll(large, "CLIENT LIST").getLast().contains(" flags=O "))).isTrue();
    }
  }

  @Test
  void theTimeOfALongScriptIsExecution() {

    assertThat(client.ask("EVAL return(select(2,string.rep('ab',100000)" + ":gsub('a','a')".repeat(20) + ")) 1 k"))
        .isEqualTo(":100000");
    var entry = client.ask("KV.SLOWLOG 1");
    assertThat(entry).contains("'node', 'torc'", "'EVAL'");
    assertThat(number("'execution_usec', :", entry)).isPositive();
    assertThat(Stream.of("queue", "execution", "replicas", "disk", "retries")
        .mapToLong(part -> number("'" + part + "_usec', :", entry)).sum()).isEqualTo(number("'total_usec', :", entry));
  }

  @Test
  void callsErrorsAndBytesAreCountedSinceTheReset() {
    client.ask("SET text " + "v".repeat(100_000));
    client.ask("CONFIG RESETSTAT");
    List.of("SET text 1", "SET text 2", "LPUSH text a", "GET", "CONFIG GET save").forEach(client::ask);
    assertThat(client.ask("LATENCY HISTOGRAM set config nosuch"))
        .matches("\\['config\\|get', .*'set', \\['calls', :2, 'histogram_usec', \\[.*:2]]]");
    var info = client.ask("INFO all");
    assertThat(info).contains("errorstat_WRONGTYPE:count=1\r", "errorstat_ERR:count=1\r",
        "latency_percentiles_usec_set:p50=").containsPattern("used_memory_peak_human:\\d+\\.\\d\\d[MG]\r");
    assertThat(number("total_net_input_bytes:", info)).isBetween(150L, 99_999L);
    assertThat(number("used_memory_peak:", info)).isGreaterThanOrEqualTo(number("used_memory:", info));
    assertThat(number("'total.allocated', :", client.ask("MEMORY STATS"))).isPositive();
  }

  @Test
  void theLogLevelChanges() {
    var log = LoggerFactory.getLogger(ObservationTest.class);
    try {
      assertThat(client.askAll("CONFIG SET loglevel verbose", "CONFIG GET loglevel", "CONFIG SET loglevel loud"))
          .startsWith("+OK", "['loglevel', 'debug']").last().asString().endsWith("notice, warning, error");
      assertThat(log.isDebugEnabled()).isTrue();
    } finally {
      client.ask("CONFIG SET loglevel notice");
    }
    assertThat(log.isDebugEnabled()).isFalse();
  }

  @Test
  void onlyTheClientPortLooksStandalone() {
    assertThat(client.ask("INFO")).contains("redis_mode:standalone\r", "cluster_enabled:0\r");
    assertThat(client.ask("HELLO 2")).contains("'mode', 'standalone'");
    assertThat(client.askAll("CLUSTER SLOTS", "CONFIG GET cluster-enabled", "ROLE")).containsExactly(
        "-ERR This instance has cluster support disabled", "['cluster-enabled', 'no']", "['master', :0, []]");
    try (var ofCluster = RespClient.to(node.config().clusterPort().number())) {
      assertThat(ofCluster.ask("INFO")).contains("redis_mode:cluster\r", "cluster_enabled:1\r");
      assertThat(ofCluster.ask("CLUSTER SLOTS")).startsWith("[[:0, :16383");
    }
  }

  @Test
  void theSmallCommandsAnswer() {
    assertThat(client.askAll("SAVE", "BGSAVE SCHEDULE", "BGREWRITEAOF", "MODULE LIST", "OBJECT IDLETIME none"))
        .containsExactly("+OK", "+Background saving started", "+Background append only file rewriting started",
            "[['name', 'ReJSON', 'ver', :80800, 'path', '', 'args', []]]", "nil");
    assertThat(client.ask("INFO persistence")).contains("rdb_saves:3\r");
    assertThat(client.ask("LOLWUT")).contains("#".repeat(64) + " torc\n", RedisVersion.CURRENT.text());
  }

  @Test
  void shutdownStopsANodeWithoutItsProcess() throws Exception {
    var config = OneNode.config(directory.resolve("other"), Map.of());
    var ended = new CompletableFuture<NodeLife.End>();
    var life = OneNode.await(NodeLife.start(config, ended::complete));
    try (var admin = RespClient.to(config.client().port())) {
      admin.send("PING", "SHUTDOWN");
      assertThat(admin.read()).isEqualTo("+PONG");
      assertThat(admin.isAtEnd()).isTrue();
      assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(NodeLife.End.SHUT_DOWN);
    } finally {
      OneNode.await(life.stop());
    }
  }

  @Test
  void theIdleTimeOfAKeyIsRefusedAloneInATransactionAndInAScript() {
    var refusal = "ERR An LFU maxmemory policy is selected, idle time not tracked.";
    client.ask("HSET idle a 1");
    assertThat(client.ask("OBJECT IDLETIME idle")).startsWith("-" + refusal);
    assertThat(client.askAll("MULTI", "OBJECT IDLETIME idle", "EXEC").getLast()).contains(refusal);
    assertThat(client.ask("EVAL return(redis.call('OBJECT','IDLETIME',KEYS[1])) 1 idle")).startsWith("-" + refusal);
  }

  /** The socket buffers take the replies, so the node has finished before the client sends again. */
  @Test
  void noReplyBeforeQuitIsLostIfTheClientSendsOn() {
    var value = "v".repeat(200_000);
    client.ask("SET large " + value);
    try (var leaving = node.connect()) {
      var id = leaving.ask("CLIENT ID").substring(1);
      leaving.send("GET large", "GET large", "QUIT");
      for (int i = 0; i < 200 && !client.ask("CLIENT LIST ID " + id).equals("''"); i++) {
        leaving.send("PING");
      }
      leaving.send("PING");
      assertThat(leaving.read(3)).containsExactly("'" + value + "'", "'" + value + "'", "+OK");
      assertThat(leaving.isAtEnd()).isTrue();
    }
  }
}
