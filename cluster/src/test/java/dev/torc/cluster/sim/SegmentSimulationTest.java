package dev.torc.cluster.sim;

import dev.torc.cluster.sim.workload.CommandWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Strings in segments beside plain reads and writes, under the faults of {@link Simulation}. {@code -Dsim.seeds=N} runs
 * N seeds, and {@code -Dsim.seed=N} runs one seed and prints its trace.
 */
@Tag("system")
class SegmentSimulationTest {

  @Test
  void stringsInSegmentsBehaveAsWholeOnesUnderAnySeed() {
    CollectionSimulationTest.check(seed -> true, (seed, mutant, trace) -> CollectionSimulation.run(seed, mutant, trace,
        cluster -> new CommandWorkload(cluster, seed % 4 == 0 ? "bh" : "b")));
  }
}
