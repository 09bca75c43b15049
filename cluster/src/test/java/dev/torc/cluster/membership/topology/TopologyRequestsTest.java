package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.membership.topology.TopologyRequest.Result;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class TopologyRequestsTest {
  private static final int SEEDS = Integer.getInteger("topology.seeds", TestSize.of(20, 1_000));

  @Test
  void randomRequestsAmongFaultsKeepTheLawsOfTheManual() {
    var results = new ArrayList<Result>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      try {
        results.addAll(new RequestSimulation(seed).run());
      } catch (AssertionError broken) {
        throw new AssertionError("seed " + seed, broken);
      }
    }
    assertThat(results).filteredOn(Result.Made.class::isInstance).hasSizeGreaterThan(5 * SEEDS);
    assertThat(results).hasAtLeastOneElementOfType(Result.Refused.class)
        .hasAtLeastOneElementOfType(Result.Unanswered.class).hasAtLeastOneElementOfType(Result.Recovered.class);
  }
}
