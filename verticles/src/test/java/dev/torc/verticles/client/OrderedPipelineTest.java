package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordered commands of one connection take effect in their order. A tab stands for each blank of a script. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OrderedPipelineTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("request.timeout", "20 s"));
  }

  private static String eval(String script) {
    return "EVAL " + script.replace(' ', '\t') + " 0";
  }

  private List<String> askAll(List<String> commands) {
    return client.askAll(commands.toArray(String[]::new));
  }

  /** Each new script is compiled on another thread, and the executor may run on another event loop. */
  @Test
  void noCommandPassesAnEarlierOne() {
    var commands = new ArrayList<String>();
    var expected = new ArrayList<String>();
    for (int i = 0; i < 150; i++) {
      commands.addAll(List.of(eval("redis.call('rpush','order',redis.call('get','last') or 'none') return " + i),
          "SET last " + i, "MULTI", "RPUSH order m", "PUBLISH c m", "EXEC", "GET last", "INCR other" + i));
      expected.addAll(List.of(":" + i, "+OK", "+OK", "+QUEUED", "+QUEUED", "[:" + (2 * i + 2) + ", :0]", "'" + i + "'",
          ":1"));
    }

    assertThat(askAll(commands)).isEqualTo(expected);
    assertThat(client.ask("LRANGE order -4 -1")).isEqualTo("['147', 'm', '148', 'm']");
  }

  @Test
  void commandsBehindLargeRepliesAreSentAnewAndAppliedOnce() {
    client.ask("SETRANGE big 699999 x");
    var commands = IntStream.range(0, 20).mapToObj(i -> i % 2 == 0 ? "GETRANGE big 0 -1" : "INCR once").toList();

    assertThat(askAll(commands)).filteredOn(reply -> reply.startsWith(":"))
        .isEqualTo(IntStream.rangeClosed(1, 10).mapToObj(i -> ":" + i).toList());
  }

  @Test
  void eachCommandKeepsTheTermsOfItsPlace() {
    assertThat(client.askAll("INCR t", "SELECT 1", "INCR t", "MULTI", "SELECT 2", "INCRBY t 5", "EXEC", "INCR t",
        "HELLO 3", "HGET none f", "RESET", "INCR t", "HGET none f")).containsSubsequence(":1", ":1", "[+OK, :5]", ":6",
            "null", ":2", "nil");
  }

  @Test
  void aRefusedCommandLeavesTheOthersOfItsRequestAlone() {
    assertThat(client.askAll("INCR r", "KV.LEVEL WRITE 5", "INCR r", "KV.LEVEL WRITE DEFAULT", "INCR r"))
        .satisfies(replies -> assertThat(replies.get(2)).startsWith("-")).endsWith(":2");
  }

  @Test
  void aPushOfSeveralElementsServesAsManyBlockedClients() {
    var waiting = Stream.generate(node::connect).limit(3).toList();
    waiting.forEach(it -> it.send("BLPOP jobs 0"));
    while (!client.ask("INFO clients").contains("blocked_clients:3")) {
      Thread.onSpinWait();
    }
    client.ask(eval("redis.call('rpush','jobs','a','b','c')"));

    assertThat(waiting.stream().map(RespClient::read)).containsExactlyInAnyOrder("['jobs', 'a']", "['jobs', 'b']",
        "['jobs', 'c']");
    waiting.forEach(RespClient::close);
  }

  @Test
  void aTransactionMayHaveMoreThanTenThousandCommands() {
    var commands = new ArrayList<>(List.of("MULTI"));
    IntStream.rangeClosed(0, 10_000).forEach(i -> commands.add("SET many" + i + " 1 EX 100"));
    commands.add("EXEC");

    assertThat(askAll(commands).getLast()).hasSize("+OK, ".length() * 10_001);
  }

  @Test
  void aDenialInAScriptReachesTheLog() {
    client.ask("ACL SETUSER shop on nopass ~cart:* +@all");
    try (var shop = node.connect()) {
      assertThat(shop.askAll("AUTH shop any", eval("return redis.call('get','secret')"), "RESET").get(1))
          .startsWith("-ERR ACL failure in script");
    }
    assertThat(client.ask("ACL LOG 1")).contains("'context', 'lua'", "'object', 'secret'", "'username', 'shop'");
  }

  @Test
  void plainReadsDoNotFindAHashWhoseFieldsHaveExpired() {
    client.ask("HSETEX brief PX 50 FIELDS 1 f v");
    while (!client.ask("EXISTS brief").equals(":0")) {
      Thread.onSpinWait();
    }
    assertThat(client.askAll("GET brief", "HSET brief f v", "GET brief")).startsWith("nil", ":1").last().asString()
        .startsWith("-WRONGTYPE");
  }
}
