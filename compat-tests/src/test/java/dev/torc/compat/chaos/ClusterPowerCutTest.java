package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Load;
import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.NetworkedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All machines of a cluster lose their power at the same moment. */
@Tag("long")
class ClusterPowerCutTest {
  private static final int NODES = 3;
  private static final int WRITES = 3_000;

  @Test
  void whatWasSyncedBeforeItWasAcknowledgedIsThereAfterwards() {
    NativeCode.assumePossible();
    try (var cluster = NetworkedCluster.prepare("power", NODES, "engine.fsync=always")) {
      var machines = IntStream.range(0, NODES).mapToObj(node -> PowerSupply.of(cluster, node)).toList();
      cluster.start();
      var load = Load.at("power", IntStream.range(0, NODES).mapToObj(cluster::address).toList());
      try (load) {
        load.awaitProgress(WRITES);
        IntStream.range(0, NODES).parallel().forEach(cluster::kill);
      }
      var acknowledged = load.stop();
      machines.forEach(PowerSupply::cut);
      IntStream.range(0, NODES).forEach(cluster::revive);
      cluster.awaitAllUp();
      assertThat(acknowledged).isNotEmpty();
      var keys = List.copyOf(acknowledged.keySet());
      var question = new ArrayList<>(List.of("MGET"));
      question.addAll(keys);
      try (var socket = cluster.connect(0)) {
        var found = (List<?>) socket.call(question.toArray(String[]::new));
        for (int i = 0; i < keys.size(); i++) {
          String key = keys.get(i);
          assertThat(found.get(i)).as(key).isNotNull();
          // A write that was in progress may be there as well.
          assertThat(Long.parseLong((String) found.get(i))).as(key)
              .isBetween(Long.parseLong(acknowledged.get(key)), Long.parseLong(acknowledged.get(key)) + 300);
        }
      }
    }
  }
}
