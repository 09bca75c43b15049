package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Budgets;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.SharedCluster;
import dev.torc.compat.resp.RespSocket;
import dev.torc.compat.resp.RespSocket.ErrorReply;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short request that asks for too much is refused and writes nothing. All nodes serve on, with all their memory. */
@OnSharedCluster
@Tag("system")
class ProgramLimitsTest {
  private static final String SLOW_PATTERN = "string.find(string.rep('a', 1e6), '[' .. string.rep('b', 1e5) .. 'a]*c')";

  private final Client client = Client.at(SharedCluster.get().port(0));
  private final String key = Client.freshKey();

  @AfterEach
  void allNodesServeOn() {
    client.close();
    var cluster = SharedCluster.get();
    for (int node = 0; node < cluster.size(); node++) {
      try (var other = Client.at(cluster.port(node))) {
        other.call("EVAL", "return redis.call('del', KEYS[1])", 1, key);
      }
      assertThat(cluster.log(node)).doesNotContain("OutOfMemory");
    }
    Budgets.assertZero(cluster.ports());
  }

  @ParameterizedTest
  @ValueSource(strings = {"local s, t = string.rep('x', 1e6), {} for i = 1, 1000 do t[i] = s end return t",
      "local t = {1} for i = 1, 30 do t = {t, t} end return t", "redis.call('set', KEYS[1], string.rep('x', 6e7))",
      "local s = string.rep('x', 1e7) for i = 1, 100 do redis.call('setrange', KEYS[1] .. i, 0, s) end", SLOW_PATTERN,
      "while true do end"})
  void aScriptBeyondALimitIsRefusedAndWritesNothing(String script) {
    assertRefused(client.attempt("EVAL", "redis.call('set', KEYS[1], 1) " + script, 1, key));
    assertThat(client.call("KEYS", key + "*")).isEqualTo(List.of());
  }

  @Test
  void aTransactionWithAReplyOfHundredsOfMegabytesIsRefused() {
    client.call("SET", key, "x".repeat(1_000_000));
    client.call("MULTI");
    client.pipeline(Collections.nCopies(600, List.of("GET", key)));
    assertRefused(client.attempt("EXEC"));
  }

  @Test
  void aTransactionThatWritesAGigabyteIsRefused() {
    client.call("SETRANGE", key, 10_000_000, "x");
    client.call("MULTI");
    client.pipeline(IntStream.range(0, 100).mapToObj(i -> List.of("BITOP", "NOT", key + i, key)).toList());
    assertRefused(client.attempt("EXEC"));
    assertThat(client.call("KEYS", key + "*")).isEqualTo(List.of(key));
  }

  private static void assertRefused(Object reply) {
    assertThat(reply instanceof ErrorReply error ? error.text() : "no error").matches("(ERR|BUSY|EXECABORT) .*");
  }

  @Test
  void scriptsThatReadALargeListGiveTheirMemoryBack() {
    client.pipeline(Collections.nCopies(2_100, List.of("RPUSH", key, "x".repeat(2_000))));
    for (int i = 0; i < 20; i++) {
      assertThat(client.call("EVAL", "return redis.call('lpos', KEYS[1], 'a')", 1, key)).isNull();
    }
    assertThat(((List<?>) client.call("LRANGE", key, 0, -1)).size()).isEqualTo(2_100);
  }

  /** Together, the scripts would run for minutes. They still begin for the time of one request. */
  @Test
  @Tag("long")
  void theWorkOfAClientEndsAfterItHasLeft() {
    client.socket().send(RespSocket.command("EVAL", SLOW_PATTERN, "1", key).repeat(500));
    assertRefused(client.socket().read());
    client.close();
    try (var other = Client.at(SharedCluster.get().port(0))) {
      Eventually.that("the node holds none of its commands", Duration.ofSeconds(20),
          () -> other.call("INFO", "memory").toString().contains("torc_held_ahead:0"));
      assertThat(other.call("INCR", key)).isEqualTo(1L);
    }
  }
}
