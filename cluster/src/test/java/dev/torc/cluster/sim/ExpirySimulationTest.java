package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsim.seeds=N} runs N seeds. */
@Tag("system")
class ExpirySimulationTest {

  @Test
  void aChangeOfTheExpirySupersedesNoSiblingUnderAnySeed() {
    Seeds.of(3).forEach(seed -> assertThat(Simulation.runExpiries(seed, Mutant.NONE)).as("seed %d", seed).isEmpty());
  }
}
