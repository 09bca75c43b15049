package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.RespClient;
import dev.torc.verticles.admission.Nodes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, which stop one after the other. */
class WithoutMajorityTest {
  @Test
  void eachCommandOfAPipelineTakesThePathThatIsLeftForIt(@TempDir Path directory) {
    try (var nodes = new Nodes(directory)) {
      var names = List.of("a", "b", "c");
      names.forEach(name -> nodes.start(name, "cluster.expect=3", "cluster.replicas=3", nodes.seeds("a", "b")));
      nodes.await("the cluster has formed", () -> nodes.ask("a", "", "INCR n").equals(":1"));
      nodes.await("the policy is set", () -> nodes.ask("a", "", "KV.POLICY SET two: N 2").equals("+OK"));
      nodes.await("the policy has spread", () -> !nodes.ask("b", "", "KV.POLICY GET two:").equals("nil"));
      nodes.stop("c");
      nodes.await("one node is down", () -> nodes.ask("a", "", "INFO torc").split("state=up").length == 3);
      assertSloppyCommandsMerge(nodes);
      nodes.stop("b");
      nodes.await("no majority is left", () -> nodes.ask("a", "", "INFO torc").split("state=up").length == 2);

      try (var client = RespClient.to(nodes.clientPort("a"))) {
        client.ask("KV.LEVEL READ ONE WRITE ONE");
        assertThat(client.askAll("HSET h f 1", "INCR n", "SET s 1", "EVAL return\tredis.call('get','s') 0", "GET s",
            "HGETALL h", "EXISTS h", "DEL h").stream().map(reply -> reply.startsWith("-") ? "error" : reply))
            .containsExactly(":1", "error", "+OK", "error", "'1'", "['f', '1']", ":1", ":1");
        client.ask("KV.LEVEL READ QUORUM WRITE QUORUM");
        assertThat(client.askAll("HSET g f 1", "HLEN g", "INCR n")).extracting(reply -> reply.split(" ", -1)[0])
            .containsExactly("-NOREPLICAS", "-CLUSTERDOWN", "-NOREPLICAS");
      }
    }
  }

  /** The key has two replicas, of which one is down. The third node is its fallback. */
  private static void assertSloppyCommandsMerge(Nodes nodes) {
    var key = IntStream.range(0, 100).mapToObj(i -> "two:{" + i + "}")
        .filter(it -> nodes.ask("a", "", "INCR " + it).startsWith("-NOREPLICAS")).findFirst().orElseThrow();
    try (var client = RespClient.to(nodes.clientPort("a"))) {
      assertThat(client.askAll("SADD " + key + " m", "SET " + key + "s 1", "SPOP " + key,
          "SISMEMBER " + key + " m"))
          .extracting(reply -> reply.split(" ", -1)[0]).containsExactly(":1", "+OK", "-NOREPLICAS", ":1");
    }
  }
}
