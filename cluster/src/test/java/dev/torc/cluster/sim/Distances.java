package dev.torc.cluster.sim;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.Troubles;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimKernel;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Puts the nodes of some seeds into three regions with unequal round trips. In those seeds the faults include firewalls
 * that forget connections, and nodes that become far. The settings have a random stream of their own.
 */
final class Distances {
  /** Of five seeds. */
  private static final int DISTANT_SEEDS = 2;
  private static final int REGIONS = 3;
  private static final long STEADY_SYNC_MILLIS = 2;

  private final SimCluster cluster;
  private final SimKernel kernel;
  private final RandomGenerator random;
  private final int nodes;
  private final long[][] roundTripMillis;
  /** Null unless the run has distances and no fault. */
  private Troubles troubles;

  private Distances(SimCluster cluster) {
    this.cluster = cluster;
    this.kernel = cluster.kernel();
    this.random = kernel.stream("distances", 0);
    this.nodes = cluster.nodes().size();
    this.roundTripMillis = new long[nodes][nodes];
  }

  /** Must be called before the nodes start. */
  static Distances draw(SimCluster cluster) {
    var distances = new Distances(cluster);
    if (distances.random.nextInt(5) < DISTANT_SEEDS) {
      distances.begin();
    }
    return distances;
  }

  private void begin() {
    placeNodes();
    if (random.nextInt(3) == 0) {
      cluster.saturateAt(10);
    }
    if (cluster.config().isCalm()) {
      // A disk that stalls is a fault.
      cluster.nodes().forEach(node -> node.disk().take(STEADY_SYNC_MILLIS));
      troubles = cluster.isHealthy() ? new Troubles(cluster) : null;
    }
  }

  private void placeNodes() {
    long near = random.nextLong(2, 21);
    long far = near + random.nextLong(10, 51);
    // By the sum of two different regions: 0 and 1, 0 and 2, 1 and 2.
    long[] between = {0, near, far, far + random.nextLong(near + 1)};
    int first = random.nextInt(REGIONS);
    long megabits = random.nextInt(4) == 0 ? 10 : 0;
    for (int one = 0; one < nodes; one++) {
      for (int other = 0; other < nodes; other++) {
        int here = (first + one) % REGIONS;
        int there = (first + other) % REGIONS;
        roundTripMillis[one][other] = here == there ? 2 : between[here + there];
      }
    }
    kernel.trace(() -> "round trips " + Arrays.deepToString(roundTripMillis) + ", " + megabits + " Mbit/s");
    IntStream.range(0, nodes).forEach(one -> IntStream.range(0, one)
        .forEach(other -> cluster.network().setDistance(one, other, roundTripMillis[one][other], megabits)));
  }

  /** If the run has had distances and no fault so far, no node may have treated another one as faulty. */
  void check() {
    if (troubles != null) {
      cluster.violations().check(troubles.found().isEmpty(), Invariant.DISTANCE_IS_NO_FAULT,
          () -> troubles.found().toString());
    }
  }
}
