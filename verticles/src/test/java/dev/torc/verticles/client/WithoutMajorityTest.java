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
      names.forEach(name -> nodes.start(name, "cluster.expect=3", "cluster.replicas=3", "cluster.read-level=sloppy",
          "cluster.write-level=sloppy", nodes.seeds("a", "b")));
      nodes.await("the cluster has formed", () -> nodes.ask("a", "", "INCR n").equals(":1"));
      nodes.await("the policy is set", () -> nodes.ask("a", "", "KV.POLICY SET two: N 2").equals("+OK"));
      nodes.await("the policy has spread", () -> !nodes.ask("b", "", "KV.POLICY GET two:").equals("nil"));
      assertKeysWithOneReplicaAreFound(nodes);
      nodes.stop("c");
      nodes.await("one node is down", () -> nodes.ask("a", "", "INFO torc").split("state=up").length == 3);
      assertThat(nodes.ask("a", "", "KEYS f*")).startsWith("-CLUSTERDOWN");
      assertThat(nodes.ask("a", "", "KEYS n*")).isEqualTo("['n']");
      assertThat(nodes.ask("a", "", "EVAL return(redis.call('KEYS','n*')) 0")).isEqualTo("['n']");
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

  /** The record of all libraries has the name "functions", so it has this policy too. */
  private static void assertKeysWithOneReplicaAreFound(Nodes nodes) {
    nodes.await("the policy is set", () -> nodes.ask("a", "", "KV.POLICY SET f N 1").equals("+OK"));
    for (var name : List.of("a", "b", "c")) {
      nodes.await("the policy has spread", () -> !nodes.ask(name, "", "KV.POLICY GET f").equals("nil"));
      try (var client = RespClient.to(nodes.clientPort(name))) {
        client.ask("SELECT 1");
        assertThat(client.askAll(IntStream.range(0, 30).mapToObj(i -> "SET f" + i + " v").toArray(String[]::new)))
            .containsOnly("+OK");
        assertThat(client.ask("KEYS *").split(",", -1)).hasSize(30);
        assertThat(client.askAll("DBSIZE", "FLUSHDB ASYNC", "DBSIZE")).containsExactly(":30", "+OK", ":0");
        client.sendRaw("FUNCTION LOAD \"#!lua name=" + name + "\\nredis.register_function('" + name
            + "', function() return 1 end)\"\r\n");
        assertThat(client.read(1)).containsExactly("'" + name + "'");
      }
      List.of("a", "b", "c").forEach(at -> assertThat(nodes.ask(at, "", "FCALL " + name + " 0")).isEqualTo(":1"));
    }
  }

  /** The key has two replicas, of which one is down. The third node is its fallback. */
  private static void assertSloppyCommandsMerge(Nodes nodes) {
    var key = IntStream.range(0, 100).mapToObj(i -> "two:{" + i + "}")
        .filter(it -> nodes.ask("a", "", "INCR " + it).startsWith("-NOREPLICAS")).findFirst().orElseThrow();
    try (var client = RespClient.to(nodes.clientPort("a"))) {
      assertThat(client.askAll("SADD " + key + " m", "SET " + key + "s 1", "SPOP " + key,
          "SISMEMBER " + key + " m", "SCARD " + key))
          .extracting(reply -> reply.split(" ", -1)[0]).containsExactly(":1", "+OK", "-NOREPLICAS", ":1", ":1");
    }
  }
}
