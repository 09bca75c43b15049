package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.random.RandomGenerator;

/** From time to time, several clients read and write one key through one node, nearly at the same moment. */
public final class HotKeyWorkload {
  private static final int CLIENTS = 12;
  /** Requests to replicas take about as long. */
  private static final int WITHIN_MILLIS = 15;

  private final SimCluster cluster;
  private final Key key;
  private final RandomGenerator random;

  public HotKeyWorkload(SimCluster cluster, Key key) {
    this.cluster = cluster;
    this.key = key;
    this.random = cluster.kernel().stream("hot key", 0);
  }

  public void go() {
    cluster.kernel().after(random.nextInt(100, 600), () -> {
      if (cluster.kernel().now() < cluster.config().activeMillis()) {
        come(random.nextInt(cluster.nodes().size()));
        go();
      }
    });
  }

  private void come(int node) {
    for (int i = 0; i < CLIENTS; i++) {
      cluster.kernel().after(random.nextInt(WITHIN_MILLIS), () -> {
        if (cluster.node(node).isUp()) {
          ask(node);
        }
      });
    }
  }

  private void ask(int node) {
    if (random.nextInt(3) > 0) {
      cluster.clients().ask(node, Asked.read(key, Level.QUORUM), -1, false, outcome -> {});
    } else {
      long number = cluster.clients().nextWrite();
      cluster.clients().ask(node, new Request.Write(key, Content.of(WriteNumbers.value(number, 0)), false,
          Causality.BLIND, Asked.terms(Level.QUORUM), Request.Write.NO_LINE, List.of(), true), number, false,
          outcome -> {});
    }
  }
}
