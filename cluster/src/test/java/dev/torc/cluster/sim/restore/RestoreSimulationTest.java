package dev.torc.cluster.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.restore.RestoreSimulation.Event;
import dev.torc.cluster.sim.restore.RestoreSimulation.Result;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Restores random moments. {@code -Dsim.seeds=N} runs N seeds, and {@code -Dsim.seed=N} runs one seed and prints its
 * trace. {@code RestoreScheduleTest} has the mutants that need a rare order of events.
 */
@Tag("system")
class RestoreSimulationTest {
  private static final int MAX_SEEDS = 20;
  private static final Map<Long, Result> RESULTS = new TreeMap<>();

  @Test
  void eachMomentAgreesWithTheHistory() {
    if (Long.getLong("sim.seed") instanceof Long seed) {
      var result = RestoreSimulation.run(seed, RestoreMutant.NONE, true);
      result.trace().forEach(System.out::println);
      assertKept(result);
      return;
    }
    var results = Seeds.of(TestSize.of(9, 100)).mapToObj(RestoreSimulationTest::resultOf).toList();
    assertThat(results).allSatisfy(RestoreSimulationTest::assertKept);
    assertThat(results.stream().flatMap(it -> it.events().stream())).contains(Event.values());
    assertThat(results.stream().mapToLong(Result::acknowledged).sum()).isGreaterThan(100L * results.size());
    assertThat(results.stream().mapToInt(Result::restores).sum()).isGreaterThan(10 * results.size());
  }

  @ParameterizedTest
  @CsvSource({"TIMES_EACH_KEY, IS_WHOLE", "IGNORES_ITS_CONNECTION, FOLLOWS_ITS_CONNECTION",
      "IGNORES_HOLES, LACKS_NO_BATCH"})
  void aSeedKillsTheMutant(RestoreMutant mutant, Promise promise) {
    var killing = Seeds.ofSearch(MAX_SEEDS, seed -> true)
        .filter(seed -> RestoreSimulation.run(seed, mutant, false).broken().containsKey(promise)).findFirst();
    assertThat(killing).as("a seed with which %s breaks %s", mutant, promise).isPresent();
    assertKept(resultOf(killing.getAsLong()));
  }

  private static synchronized Result resultOf(long seed) {
    return RESULTS.computeIfAbsent(seed, _ -> RestoreSimulation.run(seed, RestoreMutant.NONE, false));
  }

  private static void assertKept(Result result) {
    assertThat(result.broken()).as("promises that seed %d breaks", result.seed()).isEmpty();
    assertThat(result.violations()).as("invariants that seed %d breaks", result.seed()).isEmpty();
  }
}
