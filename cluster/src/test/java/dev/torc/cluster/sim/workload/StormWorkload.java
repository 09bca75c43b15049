package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.List;

/** From time to time, one node gets more reads at once than it accepts. */
public final class StormWorkload {
  private static final int CLIENTS = 3 * SimConfig.MAX_OPEN;

  private final SimCluster cluster;
  private final RandomStream random;
  private final List<Key> keys;

  public StormWorkload(SimCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("storms", 0);
    this.keys = keys;
  }

  public void go() {
    var kernel = cluster.kernel();
    if (cluster.config().storms()) {
      kernel.after(random.between(1_000, 4_000), () -> {
        if (kernel.now() < cluster.config().activeMillis()) {
          come(random.nextInt(cluster.nodes().size()));
          go();
        }
      });
    }
  }

  private void come(int node) {
    if (cluster.node(node).isUp()) {
      for (int i = 0; i < CLIENTS; i++) {
        var key = keys.get(i % keys.size());
        cluster.clients().ask(node, Asked.read(key, Level.QUORUM), -1, false, outcome -> {});
      }
    }
  }
}
