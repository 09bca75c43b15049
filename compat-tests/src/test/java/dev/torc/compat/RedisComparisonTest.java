package dev.torc.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.RedisServer;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.CommandScript;
import dev.torc.compat.resp.CommandScript.Answer;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis and Torc give the same replies to the same commands, byte by byte. */
@OnSharedCluster
@Tag("system")
class RedisComparisonTest {
  private static final List<String> CHANGED_AFTER_7_0 = List.of("wait", "command|getkeys", "command|getkeysandflags",
      "command|help",
      "function|help", "zrank", "zrevrank");

  @BeforeEach
  void empty() {
    try (var socket = SharedCluster.get().connect(0)) {
      assertThat(socket.call("FLUSHALL")).isEqualTo("OK");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/redis/strong-commands.txt", "/redis/several-keys.txt", "/redis/every-command.txt",
      "/redis/bits-and-dumps.txt", "/redis/databases.txt", "/redis/users.txt", "/redis/functions.txt",
      "/redis/hashes.txt", "/redis/sets.txt", "/redis/lists.txt", "/redis/sortedsets.txt",
      "/redis/collections.txt", "/redis/transactions.txt", "/redis/collections-in-programs.txt",
      "/redis/script-replies.txt", "/redis/redis-8.txt"})
  void torcAnswersAsRedisDoesButWhereItSaysOtherwise(String resource) {
    try (var redis = serverFor(resource);
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      assertSame(CommandScript.of(resource), there, here);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/redis/hashes.txt", "/redis/sets.txt", "/redis/lists.txt", "/redis/sortedsets.txt",
      "/redis/collections.txt"})
  void collectionsAnswerTheSameAtTheLevelStrong(String resource) {
    try (var redis = serverFor(resource);
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      assertThat(here.call("KV.LEVEL", "READ", "STRONG", "WRITE", "STRONG")).isEqualTo("OK");
      assertSame(CommandScript.of(resource), there, here);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/redis/resp3.txt", "/redis/script-replies.txt", "/redis/redis-8.txt"})
  void repliesHaveTheTypesOfResp3(String resource) {
    try (var redis = serverFor(resource);
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      for (var socket : List.of(there, here)) {
        socket.send(RespSocket.command("HELLO", "3")).readRaw();
      }
      assertSame(CommandScript.of(resource), there, here);
    }
  }

  @Test
  void torcAnswersAsANodeOfRedisClusterDoes() {
    try (var redis = RedisServer.startCluster();
        var there = redis.connect();
        var here = RespSocket.connect(SharedCluster.get().clusterPort(0))) {
      assertSame(CommandScript.of("/redis/cluster-mode.txt"), there, here);
    }
  }

  /** Redis 8, except for files with replies in which Torc follows Redis 7.0. */
  private static RedisServer serverFor(String resource) {
    return Stream.of("every-command", "bits-and-dumps", "users", "functions", "script-replies")
        .anyMatch(resource::contains)
            ? RedisServer.start()
            : RedisServer.startRecent("redis");
  }

  private static void assertSame(CommandScript script, RespSocket there, RespSocket here) {
    var theirs = script.play(there);
    assertSame(script.play(here), script.expected(theirs));
  }

  private static void assertSame(List<Answer> found, List<Answer> expected) {
    assertThat(found).usingElementComparator((one, other) -> one.isSame(other) ? 0 : 1)
        .containsExactlyElementsOf(expected);
  }

  /** Both lists have commands that the other server lacks. */
  @Test
  void eachCategoryHasTheSameCommandsAsInRedis() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(0)) {
      var both = new ArrayList<Object>(items(here.call("COMMAND", "LIST")));
      both.retainAll(items(there.call("COMMAND", "LIST")));
      both.removeAll(CHANGED_AFTER_7_0);
      var categories = items(there.call("ACL", "CAT"));
      assertThat(categories).hasSizeGreaterThan(20).allSatisfy(category -> {
        var ours = new TreeSet<>(items(here.call("ACL", "CAT", category.toString())));
        var theirs = new TreeSet<>(items(there.call("ACL", "CAT", category.toString())));
        ours.retainAll(both);
        theirs.retainAll(both);
        assertThat(ours).as("category " + category).isEqualTo(theirs);
      });
    }
  }

  /** So the users of a Redis server can be taken over as they are. */
  @Test
  void aRuleMayNameEachCommandOfRedis() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(0)) {
      var rules = items(there.call("COMMAND", "LIST")).stream().map(name -> "+" + name);
      assertThat(here.call(Stream.concat(Stream.of("ACL", "SETUSER", "all-of-redis"), rules).toArray(String[]::new)))
          .isEqualTo("OK");
      assertThat(here.call("ACL", "DELUSER", "all-of-redis")).isEqualTo(1L);
    }
  }

  /** Tips and notes are left out. They are for people, and for clients that spread commands over nodes. */
  @Test
  void theTableDescribesEachCommandAsRedisDoes() {
    try (var redis = RedisServer.start(); var there = redis.connect(); var here = SharedCluster.get().connect(0)) {
      var names = items(here.call("COMMAND", "LIST")).stream().map(String::valueOf)
          .filter(name -> !CHANGED_AFTER_7_0.contains(name)).toArray(String[]::new);
      var theirs = rows(there, names);
      var ours = rows(here, names);
      ours.keySet().retainAll(theirs.keySet());
      assertThat(ours).hasSizeGreaterThan(100).isEqualTo(theirs);
    }
  }

  @Test
  void theTableDescribesTheNewerCommandsAsRedis8Does() {
    var names = new String[] {"increx", "xnack", "xcfgset", "xidmprecord", "hotkeys|start", "hotkeys|stop",
        "hotkeys|get", "hotkeys|reset", "cluster|slot-stats"};
    try (var redis = RedisServer.startRecent("redis");
        var there = redis.connect();
        var here = SharedCluster.get().connect(0)) {
      assertThat(rows(here, names)).hasSize(names.length).isEqualTo(rows(there, names));
    }
  }

  private static Map<Object, List<?>> rows(RespSocket socket, String... names) {
    var words = Stream.concat(Stream.of("COMMAND", "INFO"), Arrays.stream(names)).toArray(String[]::new);
    var rows = new TreeMap<Object, List<?>>();
    for (var row : items(socket.call(words))) {
      if (row != null) {
        var parts = items(row);
        var keys = items(parts.get(8)).stream().map(RedisComparisonTest::withoutNotes).toList();
        rows.put(parts.getFirst(), List.of(parts.get(1), Set.copyOf(items(parts.get(2))), parts.subList(3, 6),
            Set.copyOf(items(parts.get(6))), keys));
      }
    }
    return rows;
  }

  private static List<?> withoutNotes(Object keySpecification) {
    var pairs = items(keySpecification);
    return pairs.getFirst().equals("notes") ? pairs.subList(2, pairs.size()) : pairs;
  }

  private static List<?> items(Object reply) {
    return (List<?>) reply;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void whatRedisBroughtLaterIsAnsweredAsItsPagesSay(int node) {
    var script = CommandScript.of("/redis/newer-than-redis-7.txt");
    try (var here = SharedCluster.get().connect(node)) {
      assertSame(script.play(here), script.expected());
    }
  }

  @Test
  void aScriptThroughChangingNodesIsAnsweredAsThroughOne() {
    var cluster = SharedCluster.get();
    var script = CommandScript.of("/redis/newer-than-redis-7.txt");
    try (var a = cluster.connect(0); var b = cluster.connect(1); var c = cluster.connect(2)) {
      var sockets = List.of(a, b, c);
      assertSame(script.play(line -> sockets.get(line.number() % 3)), script.expected());
    }
  }
}
