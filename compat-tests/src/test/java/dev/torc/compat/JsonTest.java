package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.client.ClusterWork;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.json.Path2;

/** On real nodes, a document is an ordinary key, and the libraries can use it. */
@OnSharedCluster
@Tag("system")
class JsonTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Cluster cluster = SharedCluster.get();
  private final RespSocket one = cluster.connect(0);
  private final RespSocket other = cluster.connect(1);

  @AfterEach
  void close() {
    one.close();
    other.close();
  }

  private static String ask(RespSocket socket, String line) {
    return String.valueOf(socket.call(line.split(" ", -1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"STRONG", "ALL"})
  void aDocumentKeepsItsTypeOnEachPath(String level) {
    var key = "typed:" + level;
    ask(one, "JSON.SET " + key + " $ 5");
    assertThat(ask(other, "KV.LEVEL READ " + level + " WRITE " + level)).isEqualTo("OK");
    for (var refused : List.of("GET #", "STRLEN #", "APPEND # 1", "INCR #", "HSET # a 1", "KV.GET #", "SADD # 1")) {
      assertThat(ask(other, refused.replace("#", key))).as(refused).contains("WRONGTYPE");
    }
    assertThat(Stream.of("MGET #", "EXISTS #", "TYPE #", "SCAN 0 MATCH # COUNT 999 TYPE rejson-rl", "EXPIRE # 900",
        "COPY # #2", "RENAME #2 #3", "JSON.NUMINCRBY #3 . 1", "JSON.GET #3", "PERSIST #3", "TYPE #3", "SET # 7",
        "GET #", "DEL #3", "RPUSH #3 a").map(line -> ask(other, line.replace("#", key)))).containsExactly("[null]", "1",
            "ReJSON-RL", "[0, [" + key + "]]", "1", "1", "OK", "6", "6", "1", "ReJSON-RL", "OK", "7", "1", "1");
  }

  @Test
  void aCounterThatMergesDoesNotCountOnADocument() {
    assertThat(ask(one, "KV.POLICY SET counted: CONFLICT COUNTER")).isEqualTo("OK");
    try {
      ask(one, "JSON.SET counted:1 $ 5");
      assertThat(ask(one, "INCR counted:1")).contains("WRONGTYPE");
      assertThat(ask(other, "JSON.GET counted:1")).isIn("5", "null");
    } finally {
      ask(one, "KV.POLICY DEL counted:");
    }
  }

  @Test
  void aDocumentReplacesACollectionAndLeavesNoneOfItsElements() {
    Stream.of("HSET was a 1", "JSON.SET new $ {}", "RENAME new was", "JSON.DEL was", "HSET was b 2")
        .forEach(line -> ask(one, line));
    assertThat(ask(other, "HGETALL was")).isEqualTo("[b, 2]");
  }

  @Test
  void aDocumentIsWatchedAndWorksInTransactionsAndScripts() {
    ask(one, "JSON.SET cart $ {\"n\":1}");
    ask(one, "WATCH cart");
    ask(other, "JSON.NUMINCRBY cart $.n 1");
    var transaction = List.of("MULTI", "JSON.NUMINCRBY cart $.n 1", "JSON.GET cart", "EXEC");
    assertThat(transaction.stream().map(line -> ask(one, line)).toList().getLast()).isEqualTo("null");
    assertThat(transaction.stream().map(line -> ask(one, line)).toList().getLast()).isEqualTo("[[3], {\"n\":3}]");
    assertThat(other.call("EVAL", "local two = redis.call('JSON.NUMINCRBY', KEYS[1], '.n', 1) redis.setresp(3) "
        + "return {two, redis.call('JSON.NUMINCRBY', KEYS[1], '.n', 1)}", "1", "cart"))
        .isEqualTo(List.of("4", List.of(5L)));
  }

  @Test
  void aDocumentIsTrackedAndSendsItsEventsUntilItExpires() {
    ask(one, "CONFIG SET notify-keyspace-events Kdx");
    try (var cache = cluster.connect(2)) {
      ask(other, "SUBSCRIBE __keyspace@0__:seen");
      cache.send(RespSocket.command("HELLO", "3")).readRaw();
      ask(cache, "CLIENT TRACKING ON");
      ask(one, "JSON.SET seen $ [1]");
      assertThat(other.read().toString()).endsWith("json.set]");
      cache.send(RespSocket.command("JSON.GET", "seen")).readRaw();
      ask(one, "JSON.ARRAPPEND seen $ 2");
      assertThat(cache.readRaw()).contains("invalidate", "seen");
      assertThat(other.read().toString()).endsWith("json.arrappend]");
      ask(one, "PEXPIRE seen 1");
      assertThat(other.read().toString()).endsWith("expired]");
      assertThat(ask(one, "JSON.GET seen")).isEqualTo("null");
    } finally {
      one.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void aUserMayHaveOnlyTheCategoryJson() {
    ask(one, "ACL SETUSER documents on nopass ~mine* +@json");
    try {
      Eventually.that("the user is known", LIMIT, () -> ask(other, "AUTH documents any").equals("OK"));
      assertThat(ask(other, "JSON.SET mine $ 1")).isEqualTo("OK");
      assertThat(Stream.of("GET mine", "JSON.MGET mine theirs $", "JSON.MSET mine $ 1 theirs $ 1")
          .map(line -> ask(other, line))).allMatch(reply -> reply.contains("NOPERM"));
    } finally {
      ask(one, "ACL DELUSER documents");
    }
  }

  @Test
  void aLargeDocumentIsChangedThroughAnyNode() {
    int items = TestSize.of(20_000, 300_000);
    assertThat(one.call("JSON.SET", "large", "$", "[" + "{\"n\":1,\"text\":\"0123456789\"},".repeat(items) + "0]"))
        .isEqualTo("OK");
    assertThat(ask(other, "JSON.NUMINCRBY large [-2].n 1")).isEqualTo("2");
    assertThat(ask(one, "JSON.GET large $[?(@.n>1)].text")).isEqualTo("[\"0123456789\"]");
    ask(one, "KV.LEVEL READ ALL");
    assertThat(ask(one, "JSON.ARRLEN large")).isEqualTo(Integer.toString(items + 1));
  }

  /** Its steps take a second or more. On the executor's thread, they would let no other command pass. */
  @Test
  void aPathThatWorksMuchHoldsUpNoOtherKey() {
    ask(one, "JSON.SET {slot}deep $ " + "[".repeat(120) + "]".repeat(120));
    var endless = CompletableFuture.supplyAsync(() -> ask(one, "JSON.GET {slot}deep $" + "..*".repeat(8) + ".x"));
    int passed = 0;
    try (var beside = cluster.connect(0)) {
      for (; !endless.isDone(); passed++) {
        assertThat(beside.call("INCR", "{slot}beside")).isEqualTo(passed + 1L);
      }
    }
    assertThat(endless.join()).contains("bytes of JSON");
    assertThat(passed).isGreaterThan(20);
  }

  @ParameterizedTest
  @EnumSource(value = RedisProtocol.class, names = {"RESP2", "RESP3"})
  void jedisUsesDocumentsStandaloneAndInClusterMode(RedisProtocol protocol) {
    var config = DefaultJedisClientConfig.builder().protocol(protocol).socketTimeoutMillis(30_000).build();
    try (var alone = RedisClient.builder().hostAndPort("127.0.0.1", cluster.port(0)).clientConfig(config).build();
        var routing = RedisClusterClient.builder().nodes(Set.of(new HostAndPort("127.0.0.1", cluster.clusterPort(0))))
            .clientConfig(config).build()) {
      for (var jedis : List.<UnifiedJedis>of(alone, routing)) {
        IntStream.range(0, 8).forEach(i -> use(jedis, "jedis:" + i));
      }
    }
  }

  private static void use(UnifiedJedis jedis, String key) {
    assertThat(jedis.jsonSetWithEscape(key, Map.of("n", 1, "tags", List.of("a")))).isEqualTo("OK");
    assertThat(jedis.jsonNumIncrBy(key, Path2.of("n"), 1.5).toString()).isEqualTo("[2.5]");
    assertThat(jedis.jsonArrAppendWithEscape(key, Path2.of("tags"), "b")).containsExactly(2L);
    assertThat(jedis.jsonType(key, Path2.of("tags"))).containsExactly(List.class);
    assertThat(jedis.jsonGet(key, Path2.of("$.tags[?(@!='a')]")).toString()).isEqualTo("[\"b\"]");
    assertThat(jedis.jsonDel(key)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"NODE_REDIS, node, json.js", "REDIS_PY, /usr/bin/python3, json_documents.py"})
  void aLibraryUsesDocumentsStandaloneAndInClusterMode(ClusterWork library, String runtime, String program) {
    Requirement.check(library.isInstalled(), library + " is not installed; .ci/run installs it");
    var ended = Program.run(runtime, Packages.PROGRAMS.resolve(program).toString(), "" + cluster.port(0),
        "" + cluster.clusterPort(0));
    assertThat(ended.out().strip()).as(ended.text()).isEqualTo("passed");
  }
}
