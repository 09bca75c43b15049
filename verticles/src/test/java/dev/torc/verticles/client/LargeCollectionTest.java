package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections that do not fit into the memory for replies. */
class LargeCollectionTest {
  private static final int SIZE = 10_000;
  /** With one replica, ONE is a majority, and its commands are ordered. */
  private static final String MERGING = "KV.LEVEL READ LOCAL_QUORUM WRITE LOCAL_QUORUM";

  @TempDir
  private Path directory;

  private OneNode node;
  private RespClient client;

  @BeforeEach
  void start() {
    node = OneNode.start(directory, Map.of("client.reply-limit", "1 MiB"));
    client = node.connect();
    for (int from = 0; from < SIZE; from += 1_000) {
      client.ask("HSET hash " + names(from, 1_000).map(name -> name + " value").collect(Collectors.joining(" ")));
      client.ask("SADD set " + names(from, 1_000).collect(Collectors.joining(" ")));
      client.ask("ZADD board " + names(from, 1_000).map(name -> "1 " + name).collect(Collectors.joining(" ")));
    }
    client.ask("HSET small field value");
  }

  private static Stream<String> names(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(i -> "name" + i);
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  @Test
  void aReplyThatDoesNotFitIsRefusedAndHoldsNoMemory() {
    for (int i = 0; i < 3; i++) {
      for (var command : List.of("HGETALL hash", "SMEMBERS set", "ZRANGE board 0 -1", "SUNION small-set set")) {
        assertThat(client.ask(command)).startsWith("-ERR the collection is too large for one reply").contains(
            "client.reply-limit",
            "HSCAN");
      }
    }
    assertThat(client.ask("HGETALL small")).contains("field", "value");
    assertThat(client.ask("HLEN hash")).isEqualTo(":" + SIZE);
    assertThat(client.ask("DEL hash")).isEqualTo(":1");
    assertThat(client.ask("HLEN hash")).isEqualTo(":0");
  }

  @Test
  void aMergedReadThatNeedsTooMuchMemoryIsOrdered() {
    names(0, 40).forEach(name -> client.ask("HSET long " + name + "x".repeat(50_000) + " " + name));
    assertThat(client.ask(MERGING)).doesNotStartWith("-");
    assertThat(client.ask("HVALS long")).containsSubsequence(names(0, 40).toList());
    assertThat(client.ask("SMEMBERS set")).startsWith("-ERR the collection is too large for one reply");
    assertThat(client.ask("HGETALL small")).contains("field", "value");
  }

  /** Each command fits alone. Together they read many times the limit. */
  @Test
  void aPipelineOfMergedCommandsThatFindNoRoomIsOrdered() {
    var keys = names(0, 30).toList();
    keys.forEach(key -> names(0, 6).forEach(name -> client.ask("ZADD " + key + " 1 " + name + "x".repeat(50_000))));
    assertThat(client.ask(MERGING)).doesNotStartWith("-");
    assertThat(client.askAll(forEach(keys, "ZRANGE %s 0 -1"))).hasSameSizeAs(keys)
        .allMatch(reply -> reply.contains("name0x") && reply.contains("name5x"));
    try (var leaving = node.connect()) {
      leaving.ask(MERGING);
      leaving.send(forEach(keys, "ZRANGE %s 0 -1"));
      leaving.read();
    }
    node.assertNothingIsHeld();
    assertThat(client.askAll(forEach(keys, "ZREMRANGEBYRANK %s 1 -1"))).containsOnly(":5");
    assertThat(client.askAll(forEach(keys, "ZCARD %s"))).containsOnly(":1");
  }

  private static String[] forEach(List<String> keys, String command) {
    return keys.stream().map(key -> command.replace("%s", key)).toArray(String[]::new);
  }

  /** The result needs pieces, and is computed from a source that keeps changing. */
  @Test
  void aLargeStoreSucceedsBesideAWriterOfItsSource() {
    try (var store = node.connect()) {
      store.send("ZRANGESTORE part board 0 5999");
      int writes = 0;
      while (client.ask("ZCARD part").equals(":0") && writes < SIZE) {
        assertThat(client.ask("ZADD board 2 late" + writes++)).isEqualTo(":1");
      }
      assertThat(store.read()).isEqualTo(":6000");
      assertThat(client.askAll("ZCARD part", "ZCARD board")).containsExactly(":6000", ":" + (SIZE + writes));
      assertThat(node.state().events().of(Effect.Event.COMMAND_ASIDE)).isPositive();
    }
  }

  @Test
  void randomElementsComeFromTheWholeCollection() {
    for (var command : List.of("HRANDFIELD hash", "SRANDMEMBER set", "ZRANDMEMBER board", "SPOP set")) {
      var drawn = new HashSet<String>();
      for (int i = 0; i < 200; i++) {
        drawn.add(client.ask(command));
      }
      assertThat(drawn).as(command).hasSizeGreaterThan(150).allMatch(name -> name.contains("name"));
    }
    assertThat(client.ask("SCARD set")).isEqualTo(":" + (SIZE - 200));
  }

  @Test
  void itemsFarFromBothEndsOfAListAreFound() {
    for (int from = 0; from < 5_000; from += 1_000) {
      client.ask("RPUSH list " + names(from, 1_000).collect(Collectors.joining(" ")));
    }
    assertThat(client.ask("LINDEX list 2500")).contains("name2500");
    assertThat(client.ask("LINDEX list -2000")).contains("name3000");
    assertThat(client.ask("LINDEX list 5000")).isEqualTo("nil");
    assertThat(client.ask("LINDEX list -5001")).isEqualTo("nil");
    assertThat(client.ask("LRANGE list 2500 2501")).contains("name2500", "name2501").doesNotContain("name2499",
        "name2502");
    assertThat(client.ask("LRANGE list -2001 -2000")).contains("name2999", "name3000").doesNotContain("name2998",
        "name3001");
    assertThat(client.ask("LRANGE list 4999 9223372036854775807")).contains("name4999").doesNotContain("name4998");
    assertThat(client.ask("LRANGE list -9223372036854775808 -4999")).contains("name0", "name1")
        .doesNotContain("name2");
  }
}
