package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.SharedNode;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ScriptKillTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory, Map.of("event-loops", "1", "request.timeout", "1 s"));
  }

  @Test
  void anEndlessScriptHoldsUpOnlyItsKeyUntilItIsKilled() {
    long stopped = node.state().events().of(Effect.Event.SCRIPT_STOPPED);
    try (var script = node.connect(); var waiter = node.connect()) {
      script.send("EVAL redis.call('set',KEYS[1],7);while(true)do\tend 1 held");
      assertThat(client.ask("BLPOP none 0.8")).isEqualTo("nil[]");
      waiter.send("INCR held");
      assertThat(client.askAll("INCR free", "BLPOP none 1.2", "EVAL return(1) 0")).containsExactly(":1", "nil[]", ":1");
      assertThat(client.ask("SCRIPT KILL")).isEqualTo("+OK");
      assertThat(script.read()).startsWith("-ERR Script killed by user");
      assertThat(waiter.read()).isEqualTo(":1");
      assertThat(node.state().events().of(Effect.Event.SCRIPT_STOPPED)).isEqualTo(stopped + 1);
    }
  }

  @Test
  void aTransactionCountsUntilItsEndAlsoAfterItsClientHasLeft() {
    var kept = node.state().memory().kept();
    try (var left = node.connect()) {
      var id = left.ask("CLIENT ID").substring(1);
      var keys = IntStream.range(0, 400).mapToObj(i -> "w" + i).toList();
      assertThat(left.ask("WATCH " + String.join(" ", keys))).isEqualTo("+OK");
      assertThat(left.askAll("MULTI", "EVAL while(true)do\tend 1 busy " + "x".repeat(8_000)))
          .containsExactly("+OK", "+QUEUED");
      left.send("EXEC");
      assertThat(client.ask("BLPOP none 0.8")).isEqualTo("nil[]");
      assertThat(client.ask("CLIENT KILL ID " + id)).isEqualTo(":1");
      assertThat(client.ask("BLPOP none 0.2")).isEqualTo("nil[]");
      long heldBytes = kept.heldBytes();
      assertThat(client.ask("SCRIPT KILL")).isEqualTo("+OK");
      assertThat(heldBytes).isGreaterThan(8_000L + 200L * keys.size());
    }
  }

  @Test
  void theTimeOfAScriptMovesOnWhileItWaitsForALongOne() {
    try (var script = node.connect(); var waiter = node.connect()) {
      script.send("EVAL redis.call('set',KEYS[1],7);while(true)do\tend 1 lease");
      assertThat(client.ask("BLPOP none 0.8")).isEqualTo("nil[]");
      waiter.send("EVAL redis.call('del',KEYS[1])return(redis.call('time')[1]+0) 1 lease");
      assertThat(client.ask("BLPOP none 4")).isEqualTo("nil[]");
      long freed = Long.parseLong(client.ask("EVAL return(redis.call('time')[1]+0) 0").substring(1));

      assertThat(client.ask("SCRIPT KILL")).isEqualTo("+OK");

      assertThat(Long.parseLong(waiter.read().substring(1))).isGreaterThanOrEqualTo(freed - 2);
      assertThat(script.read()).startsWith("-ERR Script killed by user");
    }
  }

  @Test
  void aKilledScriptDoesNotRunAgainIfItsKeyHasChanged() {
    try (var script = node.connect()) {
      script.send("EVAL_RO if(not(redis.call('get',KEYS[1])))then\twhile(true)do\tend\tend\treturn(7) 1 flag");
      assertThat(client.ask("BLPOP none 1.5")).isEqualTo("nil[]");
      assertThat(client.ask("SET flag 1")).isEqualTo("+OK");

      assertThat(client.ask("SCRIPT KILL")).isEqualTo("+OK");

      assertThat(script.read()).startsWith("-ERR Script killed by user");
    }
  }
}
