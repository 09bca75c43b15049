package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.RespClient;
import dev.torc.verticles.SharedNode;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that waits for an element is served before the next command of the writer. */
class WaitingClientsTest extends SharedNode {
  @BeforeAll
  static void start() {
    node = OneNode.start(directory);
  }

  @ParameterizedTest
  @CsvSource({"BLPOP a 5, RPUSH a token, BLPOP a 0.01, nil[]", "BLPOP b 5, RPUSH b token, EXISTS b, :0",
      "BZPOPMIN c 5, ZADD c 1 token, DEL c, :0", "XREAD BLOCK 5000 STREAMS d $, XADD d * f token, DEL d, :1",
      "BRPOPLPUSH e f 5, RPUSH e token, LLEN f, :1", "BLPOP g 5, RPUSH g token, SET g other, +OK"})
  void aPipelineDoesNotOvertakeIt(String wait, String add, String next, String reply) {
    try (var waiter = node.connect()) {
      waiter.send(wait);
      node.awaitBlocked(1);
      assertThat(client.askAll(add, next)).endsWith(reply);
      assertThat(waiter.read()).contains("token");
    }
  }

  @Test
  void idleWorkersSendNoRequestsOfTheirOwnAndOnePushServesSeveral() {
    var workers = Stream.generate(node::connect).limit(40).toList();
    long requests = node.state().events().of(Effect.Event.STRONG);
    for (int i = 0; i < workers.size(); i++) {
      workers.get(i).send("BLPOP jobs other 0");
      node.awaitBlocked(i + 1);
    }
    assertThat(node.state().events().of(Effect.Event.STRONG) - requests).isLessThan(20);
    assertThat(client.askAll("RPUSH jobs 0 1 2 3 4 5", "DEL jobs")).containsExactly(":6", ":0");
    IntStream.range(0, 6).forEach(i -> assertThat(workers.get(i).read()).isEqualTo("['jobs', '" + i + "']"));
    workers.forEach(RespClient::close);
    node.awaitBlocked(0);
  }

  @Test
  void aConsumerOfADeletedStreamLearnsThatItsGroupIsGone() {
    try (var waiter = node.connect()) {
      client.ask("XGROUP CREATE gone g $ MKSTREAM");
      waiter.send("XREADGROUP GROUP g c BLOCK 0 STREAMS gone >");
      node.awaitBlocked(1);
      client.ask("DEL gone");
      assertThat(waiter.read()).startsWith("-NOGROUP No such key 'gone'");
    }
  }
}
