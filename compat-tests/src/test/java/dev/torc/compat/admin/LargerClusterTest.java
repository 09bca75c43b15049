package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Torc;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code up} with a greater number of nodes than the cluster has. */
@Tag("long")
class LargerClusterTest {
  private static final int KEYS = 50;

  @Test
  void upAddsNodesToARunningClusterAndKeepsItsData() {
    try (var cluster = Cluster.start("larger", 1, "request.timeout=10s"); var socket = cluster.connect(0)) {
      IntStream.range(0, KEYS).forEach(i -> assertThat(socket.call("SET", "key:" + i, "v" + i)).isEqualTo("OK"));
      var up = Torc.run("up", "--detach", "--data", cluster.data().toString(), "--nodes", "2");
      assertThat(up.exit()).as(up.text()).isZero();
      Eventually.that("the second node has its slots", Duration.ofSeconds(300), () -> {
        var topology = socket.call("KV.TOPOLOGY").toString();
        return topology.contains(", 2 members") && topology.contains("all slots are where they belong");
      });
      IntStream.range(0, KEYS)
          .forEach(i -> assertThat(socket.call("KV.GET", "key:" + i, "LEVEL", "ALL").toString()).contains("v" + i));
      var fewer = Torc.run("up", "--detach", "--data", cluster.data().toString(), "--nodes", "1");
      assertThat(fewer.exit()).isEqualTo(1);
      assertThat(fewer.err()).contains("leave n2");
    }
  }

  @Test
  void upAddsANodeToAStoppedClusterAndKeepsItsData() {
    try (var cluster = Cluster.start("larger-stopped", 3, "request.timeout=10s")) {
      try (var socket = cluster.connect(0)) {
        IntStream.range(0, KEYS).forEach(i -> assertThat(socket.call("SET", "key:" + i, "v" + i)).isEqualTo("OK"));
      }
      assertThat(cluster.down().exit()).isZero();
      var up = Torc.run("up", "--detach", "--data", cluster.data().toString(), "--nodes", "4", "--set",
          "request.timeout=10s");
      assertThat(up.exit()).as(up.text()).isZero();
      try (var socket = cluster.connect(3)) {
        Eventually.that("the fourth node has its slots", Duration.ofSeconds(300), () -> {
          var topology = socket.call("KV.TOPOLOGY").toString();
          return topology.contains(", 4 members") && topology.contains("all slots are where they belong");
        });
        IntStream.range(0, KEYS).forEach(i -> assertThat(socket.call("GET", "key:" + i)).isEqualTo("v" + i));
      }
    }
  }
}
