package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.RandomStream;

/** A client with its own random numbers. Until the faults end, it pauses and then acts at any node that is up. */
final class SimClient {
  interface Action {
    /** {@link #next} must follow when the action has ended. */
    void at(SimClient client, int node);
  }

  final RandomStream random;
  private final SimCluster cluster;
  private final long maxPauseMillis;
  private final Action action;

  /** @param thinkTimes the longest pause, in think times of the run */
  SimClient(SimCluster cluster, String kind, long thinkTimes, Action action) {
    this.random = cluster.kernel().nextStream(kind);
    this.cluster = cluster;
    this.maxPauseMillis = thinkTimes * cluster.config().thinkMillis();
    this.action = action;
  }

  void next() {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(random.between(0, maxPauseMillis), () -> {
        var node = random.oneOf(cluster.nodes());
        if (node.isUp()) {
          action.at(this, node.index());
        } else {
          next();
        }
      });
    }
  }
}
