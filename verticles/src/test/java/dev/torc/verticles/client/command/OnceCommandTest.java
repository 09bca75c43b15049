package dev.torc.verticles.client.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** KV.ONCE and KV.RING. */
class OnceCommandTest extends SharedNode {
  private final long deadline = SystemClock.wallMillis() + 55_000;

  @BeforeAll
  static void start() {
    node = OneNode.start(directory.resolve("node"));
  }

  private String once(String id, int attempt, String command) {
    return "KV.ONCE " + id + " " + deadline + " " + attempt + " " + command;
  }

  @Test
  void aRepetitionGetsTheFirstReplyAndAnotherIdIsAnotherCommand() {
    assertThat(client.ask(once("a", 1, "INCR n"))).isEqualTo(":1");
    try (var other = node.connect()) {
      assertThat(other.ask(once("b", 1, "INCR n"))).isEqualTo(":2");
      assertThat(other.ask(once("a", 2, "INCR n"))).isEqualTo(":1");
    }
    assertThat(client.ask(once("a", 1, "INCRBY n 5"))).as("other words").isEqualTo(":7");
  }

  @Test
  void aCommandWithAnIdKeepsItsPlaceInAPipeline() {
    assertThat(client.askAll("INCR p", "INCR p", once("a", 1, "INCR p"), "GET p", once("b", 1, "INCR p"),
        once("c", 1, "INCR p"), "INCR p", once("d", 1, "UNTIL " + deadline + " SET p 0"), "INCR p"))
        .containsExactly(":1", ":2", ":3", "'3'", ":4", ":5", ":6", "+OK", ":1");
    assertThat(client.askAll("SET p 1", once("e", 1, "KV.SET p 2 LEVEL STRONG"), "GET p")).endsWith("'2'");
  }

  @Test
  void commandsWithIdsShareCommitsAfterAQuestionOfTheJavaClient() {
    var writes = IntStream.range(0, 200).mapToObj(i -> once("id" + i, 1, "INCR shared")).toArray(String[]::new);
    client.ask("KV.RING version");
    long before = node.state().events().of(Effect.Event.BATCH_FAST);
    assertThat(client.askAll(writes)).contains(":200");
    assertThat(node.state().events().of(Effect.Event.BATCH_FAST) - before).isBetween(1L, 150L);
  }

  @Test
  void aLateFirstAttemptFindsTheReplyOfARepetitionThatWroteNothing() {
    assertThat(client.ask(once("a", 2, "LPOP queue"))).isEqualTo("nil");
    client.ask("RPUSH queue job");
    assertThat(client.ask(once("a", 1, "LPOP queue"))).isEqualTo("nil");
    assertThat(client.ask(once("b", 1, "BLPOP queue 1"))).isEqualTo("['queue', 'job']");
    assertThat(client.ask(once("b", 2, "BLPOP queue 1"))).isEqualTo("['queue', 'job']");
  }

  @Test
  void aRepeatedWaitThatFindsNothingEndsAtOnce() {
    client.ask("XGROUP CREATE quiet g 0 MKSTREAM");
    for (var wait : List.of("BLPOP none 0", "BZPOPMIN none 0", "BLMOVE none r LEFT RIGHT 0",
        "XREADGROUP GROUP g c BLOCK 0 STREAMS quiet >")) {
      assertThat(client.ask(once("a", 2, wait))).as(wait).startsWith("nil");
    }
  }

  @Test
  void aRepeatedWaitThatReachesNoReplicaDoesNotAnswerNil() {
    try (var lonely = OneNode.start(directory.resolve("lonely"), Map.of("cluster.expect", "2"));
        var other = lonely.connect()) {
      for (var wait : List.of("BLPOP q 0.01", "BZPOPMIN z 0.01", "BLMOVE q r LEFT RIGHT 0.01",
          "XREADGROUP GROUP g c BLOCK 10 STREAMS s >")) {
        assertThat(other.ask(once("a", 2, wait))).as(wait).startsWith("-LOADING ");
      }
    }
  }

  @Test
  void scriptsTransactionsSwapsAndStrongWritesAreAppliedOnce() {
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(client.ask(once("a", attempt, "EVAL return(redis.call('INCR',ARGV[1])) 0 s"))).isEqualTo(":1");
      assertThat(client.askAll("MULTI", "INCR t", once("b", attempt, "EXEC"))).endsWith("[:1]");
      assertThat(client.ask(once("c", attempt, "KV.CAS c  v"))).startsWith("['swapped', :1");
      client.ask(once("d", attempt, "KV.SET d 10 LEVEL STRONG"));
      client.ask(once("e", attempt, "SET e 10"));
      assertThat(client.askAll("INCR d", "INCR e")).containsOnly(":" + (10 + attempt));
    }
  }

  @Test
  void aRepeatedTransactionDoesNotShowAnAppliedScriptAsFailed() {
    var sha = client.ask("SCRIPT LOAD return(redis.call('INCR',KEYS[1]))").replace("'", "");
    var call = "EVALSHA " + sha + " 1 paid";
    assertThat(client.askAll("MULTI", "INCR paid", call, once("a", 1, "EXEC"))).endsWith("[:1, :2]");
    client.ask("SCRIPT FLUSH");
    assertThat(client.askAll("MULTI", "INCR paid", call, once("a", 2, "EXEC")).getLast()).startsWith("-NOSCRIPT");
    assertThat(client.ask("GET paid")).isEqualTo("'2'");
  }

  @Test
  void anIdBelongsToItsUserAndTheCommandNeedsItsRights() {
    client.ask("ACL SETUSER shop on nopass ~shop:* +incr");
    assertThat(client.ask(once("a", 1, "INCR shop:n"))).isEqualTo(":1");
    client.ask("AUTH shop any");
    assertThat(client.ask(once("a", 2, "INCR shop:n"))).isEqualTo(":2");
    assertThat(client.ask(once("a", 1, "INCR n"))).startsWith("-NOPERM");
  }

  @Test
  void aLargeCommandIsNotRepeated() {
    for (int i = 0; i < 30; i++) {
      client.ask("RPUSH long" + " x".repeat(1_000));
    }
    assertThat(client.ask(once("a", 1, "COPY long copy"))).isEqualTo(":1");
    assertThat(client.ask(once("a", 2, "COPY long copy"))).startsWith("-UNCERTAIN the command is too large");
    assertThat(client.ask(once("b", 1, "LTRIM long 12000 -1"))).isEqualTo("+OK");
    assertThat(client.ask(once("b", 2, "LTRIM long 12000 -1"))).isEqualTo("+OK");
    assertThat(client.askAll("LLEN long", "LLEN copy")).containsExactly(":18000", ":30000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET u v", "SETEX u 100 v", "MSET u v", "KV.SET u v LEVEL ONE", "KV.DEL u", "KV.DEL u AUTO"})
  void aPlainWriteStaysPlainAndIsRefusedAfterItsTime(String write) {
    client.askAll("KV.LEVEL READ sloppy WRITE sloppy", "SET u before");
    long ordered = node.state().events().of(Effect.Event.STRONG);

    assertThat(client.ask(once("a", 1, "UNTIL 1 " + write))).startsWith("-BUSY the time that UNTIL names has passed");
    assertThat(client.ask("GET u")).isEqualTo("'before'");
    assertThat(client.ask(once("a", 1, "UNTIL " + deadline + " " + write))).doesNotStartWith("-");
    assertThat(client.ask("GET u")).isNotEqualTo("'before'");
    assertThat(node.state().events().of(Effect.Event.STRONG)).isEqualTo(ordered);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET strong:u v", "MSET strong:u v", "KV.SET strong:u v", "KV.DEL strong:u"})
  void aWriteThatItsPolicyOrdersIsAppliedOnceAlsoWithUntil(String write) {
    client.ask("KV.POLICY SET strong: MODE STRONG");
    assertThat(client.ask(once("a", 2, "UNTIL " + deadline + " " + write))).doesNotStartWith("-");
    client.ask("SET strong:u later");

    client.ask(once("a", 1, "UNTIL " + deadline + " " + write));
    assertThat(client.ask("GET strong:u")).isEqualTo("'later'");
  }

  @Test
  void aDeletionWithAutoIsAppliedOnceUnlessItsPrefixNamesALevel() {
    client.askAll("KV.POLICY SET loose: WRITE ONE", "SET auto v");
    assertThat(client.ask(once("a", 2, "UNTIL " + deadline + " KV.DEL auto AUTO"))).contains("'level', 'strong'");
    client.ask("SET auto later");

    client.ask(once("a", 1, "UNTIL " + deadline + " KV.DEL auto AUTO"));
    assertThat(client.ask("GET auto")).isEqualTo("'later'");
    assertThat(client.ask(once("b", 1, "UNTIL " + deadline + " KV.DEL loose:u AUTO"))).contains("'level', 'one'");
    assertThat(client.ask("KV.RING")).contains("'ordered', :0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNTIL 5", "UNTIL soon SET k v", "UNTIL 5 HSET k f v", "UNTIL 5 GET k"})
  void untilNeedsATimeAndAPlainWrite(String rest) {
    assertThat(client.ask(once("a", 1, rest))).startsWith("-ERR ");
  }

  @Test
  void aDeadlineMustBeAheadButNotFar() {
    assertThat(client.ask("KV.ONCE a 1 1 INCR late")).startsWith("-BUSY the deadline has passed");
    assertThat(client.ask("KV.ONCE a 1 2 INCR late")).startsWith("-UNCERTAIN an earlier attempt may be applied");
    assertThat(client.ask("KV.ONCE a " + Long.MAX_VALUE + " 1 INCR late")).startsWith("-ERR the deadline is");
    assertThat(client.ask(once("a", 1, "BLPOP late 0"))).startsWith("-ERR the command may wait beyond its deadline");
    assertThat(client.ask("EXISTS late")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET k", "FLUSHALL", "SELECT 1", "MULTI", "PUBLISH c m", "KV.SET k v", "KV.ONCE a 1 1 DEL k"})
  void onlyOrderedWritesHaveAnId(String command) {
    assertThat(client.ask(once("a", 1, command))).startsWith("-ERR command ").contains("one that writes keys");
  }

  @Test
  void wrongWordsAreRefused() {
    assertThat(client.askAll(once("a", 0, "DEL k"), once("x".repeat(65), 1, "DEL k"), once("a", 1, "NOPE"),
        once("a", 1, "INCR"), once("a", 1, "EXEC"))).allMatch(reply -> reply.startsWith("-ERR "));
    assertThat(client.askAll("MULTI", once("a", 1, "INCR k"), "EXEC").getLast()).startsWith("-EXECABORT");
    assertThat(client.askAll("MULTI", "FLUSHALL", once("a", 1, "EXEC")).getLast()).startsWith("-EXECABORT");
  }

  @Test
  void theRingIsLeftOutForAClientThatHasIt() {
    var ring = client.ask("KV.RING");
    assertThat(ring).contains("'host', '127.0.0.1', 'port', :" + node.config().client().port(),
        "'slots', [[:0, :16383, :0, :0]]");
    assertThat(client.ask("KV.RING other")).contains("'slots'");
    // The node may announce meanwhile that it has started.
    var answers = Stream.iterate(ring,
        last -> client.ask("KV.RING " + last.replaceAll(".*'version', '(\\w+)'.*", "$1")));
    assertThat(answers.limit(10)).anyMatch(answer -> !answer.contains("'nodes'"));
  }

  @Test
  void aRefusedExecEndsItsTransaction() {
    for (var exec : List.of("KV.ONCE a " + (deadline + 600_000) + " 1 EXEC", "KV.ONCE a never 1 EXEC", "EXEC now")) {
      assertThat(client.askAll("MULTI", "INCR refused", exec).getLast()).startsWith("-");
      assertThat(client.ask("GET refused")).as(exec).isEqualTo("nil");
    }
  }

  @Test
  void aConsumerThatWaitsIsSeenAndStillGetsItsEntry() {
    client.ask("XGROUP CREATE polled g 0 MKSTREAM");
    assertThat(client.ask(once("a", 1, "XREADGROUP GROUP g c BLOCK 1 STREAMS polled >"))).isEqualTo("nil[]");
    assertThat(client.ask("XINFO CONSUMERS polled g")).contains("'name', 'c'");
    client.send(once("b", 1, "XREADGROUP GROUP g d BLOCK 20000 STREAMS polled >"));
    node.awaitBlocked(1);
    try (var other = node.connect()) {
      other.ask("XADD polled 1 f v");
    }
    assertThat(client.read()).contains("'1-0'");
  }
}
