package dev.torc.cluster.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.CollectionSimulation;
import dev.torc.cluster.sim.kernel.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicas answer with sums of pages, however small these are. */
@Tag("system")
class PageSumSimulationTest {
  @Test
  void trueSumsOfPagesBreakNothing() {
    Seeds.of(10, CollectionSimulation::isSafe)
        .forEach(seed -> assertThat(CollectionSimulation.run(seed, new CollectionMutants.SumsEachPage(), null))
            .as("seed " + seed).isEmpty());
  }
}
