package dev.torc.verticles.client.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.resp.RespValue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ListenerCountsTest {
  @Test
  void noShortScriptAsksWhileACountIsLate() {
    var counts = new ListenerCounts();
    var silent = new CompletableFuture<RespValue>();
    var answered = CompletableFuture.<RespValue>completedFuture(RespValue.ONE);

    assertThat(counts.ifQuick(() -> silent)).isEmpty();
    assertThat(counts.ifQuick(() -> answered)).isEmpty();

    silent.complete(RespValue.ZERO);
    assertThat(counts.ifQuick(() -> answered)).contains(RespValue.ONE);
  }
}
