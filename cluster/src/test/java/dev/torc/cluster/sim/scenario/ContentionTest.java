package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.workload.CommandWorkload;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * On a healthy cluster no request fails, however many clients share their keys. {@link CommandWorkload} checks that.
 */
@Tag("system")
class ContentionTest {
  private static final int SEEDS = Integer.getInteger("contention.seeds", 1);
  /** In the first two, a command that only reads meets the storm before any that writes. */
  private static final int STORM_SEEDS = 3;
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final long ACTIVE_MILLIS = 2_000;

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void manyClientsOfFewKeysAllSucceed(int nodes) {
    LongStream.rangeClosed(1, SEEDS).forEach(seed -> run(seed, nodes, "lhz", 24, 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void orderedCommandsSucceedBesideAStormOfPlainWrites(int nodes) {
    LongStream.rangeClosed(1, Math.max(SEEDS, STORM_SEEDS)).forEach(seed -> run(seed, nodes, "n", 3, nodes));
  }

  private static void run(long seed, int nodes, String kinds, int clients, int storms) {
    var config = SimConfig.calm(nodes, SimConfig.Sync.ALWAYS, 400).lasting(ACTIVE_MILLIS);
    var cluster = new SimCluster(new SimKernel(seed, false), config, new Mutant() {
      /** The timeout of a real node. The disks of the simulation stall for up to 300 ms, once in 50 syncs. */
      @Override
      public CoordinatorConfig config() {
        return new CoordinatorConfig(TIMEOUT_MILLIS, 50, SimConfig.LARGE_BYTES, SimConfig.MAX_OPEN,
            SimConfig.SKEW_MILLIS);
      }
    });
    cluster.oracle().rest();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    cluster.compare();
    Simulation.keepTime(cluster);
    var workload = new CommandWorkload(cluster, kinds);
    IntStream.range(0, clients).forEach(client -> workload.go());
    IntStream.range(0, storms).forEach(workload::storm);
    cluster.kernel().runUntil(ACTIVE_MILLIS + 10_000);
    cluster.clients().checkAllAnswered();
    workload.check();
    assertThat(cluster.violations().found()).as("seed %d", seed).isEmpty();
    assertThat(cluster.clients().strongSucceeded()).isGreaterThan(2L * clients);
  }
}
