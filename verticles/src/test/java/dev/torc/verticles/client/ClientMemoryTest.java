package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import dev.torc.verticles.client.memory.CommandQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a connection holds or makes counts against a budget. After each test, all budgets are zero. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientMemoryTest extends SharedNode {
  private static final String MIB = "v".repeat(1 << 20);
  private static final String HALF = MIB.substring(1 << 19);
  private static final String NEEDS_MORE = "needs more than the";

  private final List<RespClient> others = new ArrayList<>();

  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("client.max-bulk", "1 MiB", "client.input-limit", "8 MiB",
        "client.reply-limit", "4 MiB", "client.output-limit", "8 MiB", "request.timeout", "1 minute",
        "engine.memtable", "64 MiB", "engine.queue-limit", "16 MiB", "engine.fsync", "everysec"));
    try (var first = node.connect()) {
      IntStream.range(0, 10).forEach(i -> assertThat(first.ask("SET large" + i + " " + HALF)).isEqualTo("+OK"));
      assertThat(first.ask("RPUSH list" + words("", 1_000))).isEqualTo(":1000");
      assertThat(first.ask("SADD set " + "m".repeat(60_000))).isEqualTo(":1");
    }
  }

  private static String words(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> " " + prefix + i).collect(Collectors.joining());
  }

  private RespClient other() {
    others.add(node.connect());
    return others.getLast();
  }

  @AfterEach
  void closeOthers() {
    others.forEach(RespClient::close);
  }

  @Test
  void aPipelinedWaitHoldsNoWritesBeyondTheirBudget() {
    var write = "MSET"
        + IntStream.range(0, 400).mapToObj(i -> " " + "k".repeat(1_000) + i + " v").collect(Collectors.joining());
    client.ask("KV.LEVEL WRITE sloppy");
    IntStream.range(0, 4).forEach(i -> assertThat(client.ask(write)).isEqualTo("+OK"));

    assertThat(client.askAll(write, "WAITAOF 1 0 0")).containsExactly("+OK", "[:0, :0]");
    assertThat(client.ask("DEL" + words("k".repeat(1_000), 400))).isEqualTo(":400");
  }

  @Test
  void aLargeCommandHoldsNothingAfterAnyKindOfReply() {
    for (var command : List.of("SET k " + MIB + " " + MIB, "NOSUCH " + MIB, "ECHO " + MIB, "AUTH " + MIB)) {
      client.ask(command);
      node.assertNothingIsHeld();
    }
  }

  @Test
  void openTransactionsDoNotBlockOtherClients() {
    for (int i = 0; i < 4; i++) {
      assertThat(other().askAll("MULTI", "SET k " + MIB)).containsExactly("+OK", "+QUEUED");
    }
    assertThat(client.ask("SET k " + MIB)).isEqualTo("+OK");
    assertThat(client.askAll("MULTI", "SET k " + MIB, "SET l " + MIB, "EXEC")).satisfiesExactly(
        multi -> assertThat(multi).isEqualTo("+OK"), fits -> assertThat(fits).isEqualTo("+QUEUED"),
        full -> assertThat(full).startsWith("-BUSY").contains("client.input-limit"),
        exec -> assertThat(exec).startsWith("-EXECABORT"));
    assertThat(others.getFirst().ask("DISCARD")).isEqualTo("+OK");
    others.stream().skip(1).forEach(other -> assertThat(other.ask("EXEC")).isEqualTo("[+OK]"));
    node.assertNothingIsHeld();
  }

  @Test
  void aClientThatWaitsHoldsNoMemoryForWhichOthersWait() {
    other().send("BLPOP" + words("k".repeat(1_000), 2_000) + " 0");
    other().send("BLPOP nothing 0");
    while (!client.ask("INFO clients").contains("blocked_clients:2")) {
      Thread.onSpinWait();
    }
    assertThat(client.ask("SET k " + MIB)).isEqualTo("+OK");
    assertThat(client.ask("INFO memory")).contains("torc_held_commands:0", "torc_held_ahead:0");
  }

  @Test
  void emptyArgumentsOfATransactionCount() {
    client.ask("MULTI");
    client.sendRaw(("*10002\r\n$5\r\nRPUSH\r\n$1\r\nl\r\n" + "$0\r\n\r\n".repeat(10_000)).repeat(3));
    assertThat(client.read(3).getLast()).contains(NEEDS_MORE, "client.input-limit");
    assertThat(client.ask("EXEC")).startsWith("-EXECABORT");
  }

  @Test
  void aCommandWithTooManyArgumentsIsRefused() {
    assertThat(client.ask("SADD many" + words("", 40_000))).startsWith("-ERR the command has 40002 arguments");
  }

  @Test
  void channelsCountWithTheirNamesAndEntries() {
    assertThat(client.ask("SUBSCRIBE" + words("c", 10_000))).contains(NEEDS_MORE, "channels");
    assertThat(client.askAll("SUBSCRIBE a" + HALF, "SUBSCRIBE" + words(HALF, 5)).getLast()).contains(NEEDS_MORE);
    assertThat(client.ask("UNSUBSCRIBE")).endsWith(":0]");
    node.assertNothingIsHeld();
  }

  @Test
  void watchedKeysCount() {
    var prefix = "k".repeat(900);
    assertThat(client.ask("WATCH" + words(prefix + "a", 1_000))).isEqualTo("+OK");
    assertThat(client.ask("WATCH" + words(prefix + "b", 1_000))).contains(NEEDS_MORE, "watched keys");
    assertThat(client.ask("UNWATCH")).isEqualTo("+OK");
    node.assertNothingIsHeld();
  }

  @Test
  void aTransactionDoesNotRunAfterAWatchThatHasFailed() {
    var tooMany = "WATCH guarded" + words("k".repeat(900), 2_000);
    assertThat(client.ask(tooMany)).contains(NEEDS_MORE, "watched keys");
    assertThat(client.askAll("WATCH other", "MULTI", "SET guarded 1", "EXEC", "GET guarded"))
        .endsWith("-EXECABORT Transaction discarded because of previous errors.", "nil");
    assertThat(client.askAll("MULTI", "SET guarded 2", "EXEC")).endsWith("[+OK]");
    assertThat(client.askAll(tooMany, "UNWATCH", "MULTI", "SET guarded 3", "EXEC")).endsWith("[+OK]");
    node.assertNothingIsHeld();
  }

  @Test
  void aWatchThatHasFailedMayBeRepeated() {
    var queue = new CommandQueue(null);
    var keys = List.of(Bytes.of("k"));
    queue.onWatch(0, keys, true);
    queue.onWatch(0, keys, true);
    queue.onWatch(0, keys, false);
    var parser = new CommandParser();
    var run = Stream.of("MULTI", "EXEC").map(name -> List.of(Bytes.of(name)))
        .map(words -> queue.next(words, parser.parse(words), true)).toList();
    assertThat(run.getLast()).isInstanceOf(TransactionCommand.Exec.class);
  }

  @Test
  void listsOfNamesWithCostlyEntriesAreShort() {
    assertThat(client.ask("COMMAND DOCS" + " client".repeat(1_001))).endsWith("allowed: 1000");
    assertThat(client.ask("COMMAND INFO" + " client".repeat(1_001))).endsWith("allowed: 1000");
    assertThat(client.ask("ACL SETUSER u" + words("~", 5_001))).endsWith("allowed: 5000");
  }

  @Test
  void fieldsThatDoNotFitIntoAReplyAreNotRemoved() {
    IntStream.range(0, 10).forEach(i -> client.ask("HSET fat f" + i + " " + HALF));
    assertThat(client.ask("HGETDEL fat FIELDS 10" + words("f", 10))).contains(NEEDS_MORE);
    assertThat(client.ask("HLEN fat")).isEqualTo(":10");
  }

  @Test
  void fieldsWhoseValuesAreNotReturnedMayHaveAnySizeTogether() {
    IntStream.range(0, 150).forEach(i -> client.ask("HSET wide f" + i + " " + HALF.substring(1 << 18)));
    assertThat(client.askAll("MULTI", "HTTL wide FIELDS 150" + words("f", 150), "HLEN wide", "EXEC").getLast())
        .isEqualTo("[" + Collections.nCopies(150, ":-1") + ", :150]");
  }

  @Test
  void aPopWhoseElementsDoNotFitRemovesNone() {
    IntStream.range(0, 24).forEach(i -> client.ask("RPUSH queue " + MIB));
    assertThat(client.ask("LPOP queue 24")).contains(NEEDS_MORE, "client.reply-limit");
    assertThat(client.ask("LLEN queue")).isEqualTo(":24");
  }

  @Test
  void theNamesOfAClientAreShort() {
    for (var command : List.of("CLIENT SETNAME ", "CLIENT SETINFO LIB-NAME ", "HELLO 2 SETNAME ")) {
      assertThat(client.ask(command + "n".repeat(1_025))).endsWith("may have 1024 bytes");
    }
  }

  @Test
  void productsOfTwoLimitedQuantitiesAreRefused() {
    for (var command : List.of("SORT list" + " GET #".repeat(1_000), "SORT list BY *" + HALF,
        "MGET" + words("large", 10), "BITOP OR to" + " large0".repeat(10), "SRANDMEMBER set -1000000",
        "SRANDMEMBER set -1000")) {
      assertThat(client.ask(command)).contains(NEEDS_MORE, "client.reply-limit");
    }
  }

  @Test
  void aCommandThatFindsNoRoomFailsItsTransaction() {
    assertThat(client.askAll("MULTI", "MGET" + words("large", 10), "EXEC").getLast()).startsWith("-ERR")
        .contains(NEEDS_MORE);
  }

  @Test
  void commandsThatNeedNoValuesDoNotKeepThem() {
    assertThat(client.ask("EXISTS" + words("large", 10).repeat(10))).isEqualTo(":100");
    assertThat(client.ask("WATCH" + words("large", 10))).isEqualTo("+OK");
  }

  @Test
  void theRepliesAndWritesOfProgramsCountWhileTheyGrow() {
    assertThat(client.ask("EVAL local\tt={1}for\ti=1,30\tdo\tt={t,t}end\treturn\tt 0"))
        .startsWith("-ERR the reply of the script needs more than");
    // A script may write more. ProgramLimitsTest has its limit.
    var writes = IntStream.rangeClosed(1, 9).mapToObj(i -> "COPY large0 {a}" + i)
        .collect(Collectors.joining(",", "MULTI,", ",EXEC"));
    assertThat(client.askAll(writes.split(",")).getLast())
        .contains(NEEDS_MORE, "nothing was written");
    assertThat(client.ask("EVAL return\tredis.call('set',KEYS[1],('x'):rep(2e6)) 1 k")).contains("client.max-bulk");
    assertThat(client.askAll(("MULTI,SET t 1" + ",GET large0".repeat(10) + ",EXEC").split(",")).getLast())
        .contains(NEEDS_MORE, "nothing was written");
    assertThat(client.ask("EXISTS t {a}1")).isEqualTo(":0");
  }

  @Test
  void theStoredScriptsOfATransactionCount() {
    var calls = IntStream.range(0, 12).mapToObj(i -> client.ask("SCRIPT LOAD --" + HALF + i))
        .map(sha -> "EVALSHA " + sha.replace("'", "") + " 0").collect(Collectors.joining(",", "MULTI,", ",EXEC"));
    assertThat(client.askAll(calls.split(",")).getLast()).contains(NEEDS_MORE);
    assertThat(client.ask("INCR afterScripts")).isEqualTo(":1");
  }

  @Test
  void aPipelineGoesOnAfterEachReadOfAStoredScript() {
    var unknown = "EVALSHA " + "0".repeat(40) + " 0";
    assertThat(client.askAll("INCR between", unknown, unknown, "INCR between", unknown).stream()
        .map(reply -> reply.split(" ", -1)[0]).toList())
        .containsExactly(":1", "-NOSCRIPT", "-NOSCRIPT", ":2", "-NOSCRIPT");
    node.assertNothingIsHeld();
  }

  @Test
  void aProgramHoldsNoValuesThatItDoesNotRead() {
    assertThat(client.ask("EVAL return(1) 10" + words("large", 10))).isEqualTo(":1");
    assertThat(client.ask("EVAL return(1) 100" + words("none", 100))).isEqualTo(":1");
  }

  @Test
  void aScriptWithoutKeysMayListACollection() {
    assertThat(client.ask("EVAL return#redis.call('smembers','set') 0")).isEqualTo(":1");
  }

  @Test
  void aFieldOrMemberMayBeAsLargeAsAValue() {
    assertThat(client.askAll("HSET h " + MIB + " 1", "EVAL return(redis.call('hget',KEYS[1],ARGV[1])) 1 h " + MIB,
        "HGETDEL h FIELDS 1 " + MIB, "ZADD z 1 " + MIB, "ZPOPMIN z"))
        .containsExactly(":1", "'1'", "['1']", ":1", "['" + MIB + "', '1']");
  }

  @Test
  void aProgramThatRunsAgainForAnotherPageGivesItsMemoryBack() {
    for (int i = 0; i < 3; i++) {
      client.ask("RPUSH long" + words("i".repeat(100), 700));
    }
    assertThat(client.ask("EVAL return\tredis.call('lpos',KEYS[1],'a') 1 long")).isEqualTo("nil");
  }

  @Test
  void unreadRepliesOfUnknownSizeDoNotAddUpWithoutLimit() {
    for (int i = 0; i < 12; i++) {
      other().send("SRANDMEMBER set -65", "SET done" + i + " 1");
      while (!client.ask("EXISTS done" + i).equals(":1")) {
        Thread.onSpinWait();
      }
    }
    assertThat(node.state().memory().replies().heldBytes()).isLessThan((4 + 8) << 20);
  }

  @Test
  void theReadsOfAKilledClientEnd() {
    var other = other();
    var id = other.ask("CLIENT ID").substring(1);
    other.send(Collections.nCopies(1_000, "SORT list GET a* GET b* GET c* GET d*").toArray(String[]::new));
    assertThat(other.read()).startsWith("[nil");
    assertThat(client.ask("CLIENT KILL ID " + id)).isEqualTo(":1");
  }

  @Test
  void aMessageCountsOnceForAllItsListeners() {
    for (int i = 0; i < 20; i++) {
      other().ask("SUBSCRIBE news");
    }
    assertThat(client.askAll("PUBLISH news " + MIB, "PUBLISH news " + MIB)).containsOnly(":20");
    assertThat(node.state().clients().channels().waitingBytes()).isLessThan(3 << 20);
    others.forEach(other -> assertThat(other.read(2)).containsOnly("['message', 'news', '" + MIB + "']"));
  }
}
