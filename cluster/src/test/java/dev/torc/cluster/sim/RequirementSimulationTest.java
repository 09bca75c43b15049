package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsim.seeds=N} runs N seeds, and {@code -Dsim.seed=N} runs one seed and prints its trace. */
@Tag("system")
class RequirementSimulationTest {
  @Test
  void eachCommandKeepsItsLevelAndItsSessionUnderAnySeed() {
    if (Long.getLong("sim.seed") instanceof Long seed) {
      var result = RequirementSimulation.run(seed, Mutant.NONE, true);
      result.trace().forEach(System.out::println);
      assertThat(result.broken()).isEmpty();
      return;
    }
    var failed = new ArrayList<Long>();
    long sent = 0;
    long compared = 0;
    for (long seed : Seeds.of(TestSize.of(50, 100)).toArray()) {
      var result = RequirementSimulation.run(seed, Mutant.NONE, false);
      result.broken()
          .forEach((invariant, first) -> System.out.println("Seed " + seed + ": " + invariant + " " + first));
      if (!result.broken().isEmpty()) {
        failed.add(seed);
      }
      sent += result.sent();
      compared += result.compared();
    }
    System.out.println(compared + " of " + sent + " replies were compared with the model");

    assertThat(failed).as("seeds that break an invariant; the output has the cases").isEmpty();
    assertThat(compared).as("of %d replies, many must be those of the model", sent).isGreaterThan(sent * 2 / 5);
  }
}
