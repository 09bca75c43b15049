package dev.torc.cluster.sim;

import dev.torc.cluster.sim.workload.CommandWorkload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ordered commands on streams, HyperLogLogs and places, under the faults of {@link Simulation}. {@code -Dsim.seeds=N}
 * runs N seeds, and {@code -Dsim.seed=N} runs one seed and prints its trace.
 */
@Tag("system")
class StreamSimulationTest {
  /** Without keys for strings, the plain writes replace streams. */
  private static final List<String> KINDS = List.of("xs", "x", "xs", "xpzs", "xs");

  @Test
  void commandsOnStreamsAreSerializableUnderAnySeed() {
    CollectionSimulationTest.check(seed -> true, (seed, mutant, trace) -> CollectionSimulation.run(seed, mutant, trace,
        cluster -> new CommandWorkload(cluster, KINDS.get((int) (seed % KINDS.size())))));
  }
}
