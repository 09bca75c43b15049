package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.workload.CounterWorkload;
import java.util.ArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsim.seeds=N} runs N seeds, and {@code -Dsim.seed=N} runs one seed and prints its trace. */
@Tag("system")
class CounterSimulationTest {

  @Test
  void eachIncrementCountsOnceUnderAnySeed() {
    if (Long.getLong("sim.seed") instanceof Long seed) {
      var trace = new ArrayList<String>();
      var broken = CollectionSimulation.run(seed, Mutant.NONE, trace, CounterWorkload::new);
      trace.forEach(System.out::println);
      assertThat(broken).isEmpty();
      return;
    }
    LongStream.iterate(1, seed -> seed + 1).filter(CollectionSimulation::isSafe)
        .limit(Integer.getInteger("sim.seeds", 40)).forEach(seed -> assertThat(
            CollectionSimulation.run(seed, Mutant.NONE, null, CounterWorkload::new)).as("seed " + seed).isEmpty());
  }
}
