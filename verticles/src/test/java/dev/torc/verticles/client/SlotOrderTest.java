package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** At the cluster port, the commands of a connection keep their order within a slot, and wait for no other slot. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class SlotOrderTest extends SharedNode {
  private static final String ENDLESS = "EVAL redis.call('SET',KEYS[1],1)while(true)do\tend 1 ";

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "1 minute", "client.max-bulk", "1 MiB",
        "client.output-limit", "8 MiB", "client.reply-limit", "8 MiB"));
  }

  private static RespClient clusterClient() {
    return RespClient.to(node.config().clusterPort().number());
  }

  @Test
  void aCommandPassesThoseOfOtherSlotsButNoneOfItsOwn() {
    try (var pipeline = clusterClient()) {
      pipeline.send(ENDLESS + "{a}script", "SET {a}later 1", "RPUSH {b}other 1", "MSET {b}both 1 {c}both 1",
          "SET {c}last 1");

      assertThat(client.ask("BLPOP {b}other 0")).isEqualTo("['{b}other', '1']");
      assertThat(client.ask("EXISTS {a}later {b}both {c}last")).isEqualTo(":0");
      killScript();
      assertThat(pipeline.read(5)).endsWith("+OK", ":1", "+OK", "+OK");
    }
  }

  @Test
  void eachSlotHasARequestOfItsOwn() {
    long before = node.state().events().of(Effect.Event.STRONG);
    try (var pipeline = clusterClient()) {
      assertThat(pipeline.askAll(lines("INCR n%d", 50))).containsOnly(":1");
    }
    assertThat(node.state().events().of(Effect.Event.STRONG) - before).isGreaterThanOrEqualTo(50);
  }

  /** Together these values are twice the limit for replies. */
  @ParameterizedTest
  @CsvSource({"list%d, RPUSH, LINDEX %s 0", "string%d, GETSET, GET %s"})
  void largeRepliesOfManySlotsDoNotPileUp(String key, String write, String read) {
    int keys = 300;
    var value = "v".repeat(100_000);
    IntStream.range(0, keys).forEach(i -> client.ask(write + " " + key.formatted(i) + " " + value));
    try (var pipeline = clusterClient()) {
      pipeline.send(ENDLESS + "slow");
      pipeline.send(lines(read.formatted(key), keys));
      // The replies wait behind that of the script meanwhile.
      client.ask("BLPOP nothing 1");
      killScript();
      assertThat(pipeline.read()).startsWith("-ERR");
      IntStream.range(0, keys).forEach(i -> assertThat(pipeline.read()).hasSize(value.length() + 2));
    }
  }

  @Test
  void aPipelineOfLargePopsLosesNoElement() {
    int keys = 40;
    var value = "v".repeat(1_000_000);
    IntStream.range(0, keys).forEach(i -> client.ask("RPUSH job" + i + " " + value));
    try (var pipeline = clusterClient()) {
      pipeline.send(Stream.of(lines("LPOP empty%d", keys), lines("LPOP job%d", keys)).flatMap(Stream::of)
          .toArray(String[]::new));
      // The client reads nothing meanwhile.
      client.ask("BLPOP nothing 0.5");
      assertThat(pipeline.read(keys)).containsOnly("nil");
      IntStream.range(0, keys).forEach(i -> assertThat(pipeline.read()).hasSize(value.length() + 2));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SORT {a}list BY {b}weight*", "MULTI; FLUSHALL; SET {a}x 1; EXEC",
      "MULTI; EVAL return 0; GET {a}x; EXEC"})
  void aCommandThatUsesFurtherKeysWaitsForAllSlots(String lines) {
    try (var pipeline = clusterClient()) {
      pipeline.send(ENDLESS + "{b}script");
      pipeline.send(lines.split("; "));
      pipeline.send("RPUSH {a}passed 1");

      assertThat(client.ask("BLPOP {a}passed 0.2")).isEqualTo("nil[]");
      killScript();
      assertThat(pipeline.read(lines.split("; ").length + 2)).endsWith(":1");
      client.ask("DEL {a}passed");
    }
  }

  /** The script may not have begun yet. */
  private void killScript() {
    while (!client.ask("SCRIPT KILL").equals("+OK")) {
      Thread.onSpinWait();
    }
  }

  private static String[] lines(String form, int count) {
    return IntStream.range(0, count).mapToObj(form::formatted).toArray(String[]::new);
  }
}
