package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** After a large trim of a stream, its replicas need seconds to count the removed entries. */
class CountingReplicaTest {
  private final Schedule test = new Schedule();

  @Test
  void aReadThatFetchesTheKeyOutlastsTheCount() {
    test.timeoutMillis = 500;
    int executor = test.begin(5, false, "k").withQuickDisks().replicas("k")[0];
    var remote = IntStream.range(0, 100).mapToObj(i -> "stream" + i)
        .filter(key -> IntStream.of(test.replicas(key)).noneMatch(node -> node == executor)).findFirst().orElseThrow();
    test.cluster.nodes().forEach(node -> node.disk().isCounting = true);
    var sent = test.send(executor, "EXISTS k " + remote);
    test.pass(3_000);
    assertThat(sent.isAnswered()).isFalse();
    test.cluster.nodes().forEach(node -> node.disk().isCounting = false);
    assertThat(sent.reply()).isEqualTo(":0");
  }
}
