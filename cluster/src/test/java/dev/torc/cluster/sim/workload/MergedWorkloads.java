package dev.torc.cluster.sim.workload;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.Invariant;

/**
 * The clients of one workload of merged writes. Its judge does not know which writes a fault was allowed to take. In a
 * run with such faults, only the other invariants count: each request is answered, and the replicas become equal.
 */
public final class MergedWorkloads {
  private MergedWorkloads() {}

  /** The seed chooses the type: a hash, a sorted set, or counters. */
  public static JudgedWorkload of(SimCluster cluster) {
    var workload = switch (cluster.kernel().stream("type", 0).nextInt(3)) {
      case 0 -> new CollectionWorkload(cluster);
      case 1 -> new SortedSetWorkload(cluster);
      default -> new CounterWorkload(cluster);
    };
    cluster.oracle().leaveOut(workload.keys());
    if (cluster.config().mayLoseWrites()) {
      cluster.violations().excuse(Invariant.ELEMENTS_ARE_AS_WRITTEN);
      cluster.violations().excuse(Invariant.COUNTERS_ARE_RIGHT);
    }
    return workload;
  }
}
