package dev.torc.cluster.sim;

import dev.torc.cluster.sim.workload.CounterWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsim.seeds=N} runs N seeds, and {@code -Dsim.seed=N} runs one seed and prints its trace. */
@Tag("system")
class CounterSimulationTest {

  @Test
  void eachIncrementCountsOnceUnderAnySeed() {
    CollectionSimulationTest.check(CollectionSimulation::isSafe,
        (seed, mutant, trace) -> CollectionSimulation.run(seed, mutant, trace, CounterWorkload::new));
  }
}
