package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.sim.OneServerSimulation.Defaults;
import dev.torc.cluster.sim.OneServerSimulation.Result;
import dev.torc.cluster.sim.fault.Fault;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.oneserver.OneServerWorkload.Tally;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The first contract in the simulation. {@code -Dsim.seeds=N} runs N seeds, and {@code -Dsim.seed=N} runs one seed and
 * prints its trace.
 */
@Tag("system")
class OneServerSimulationTest {
  @Test
  void withTheDefaultsEachHistoryIsThatOfOneServer() {
    if (Long.getLong("sim.seed") instanceof Long seed) {
      var result = OneServerSimulation.run(seed, Defaults.OF_THE_PRODUCT, true);
      result.trace().forEach(System.out::println);
      assertThat(result.broken()).isEmpty();
      return;
    }
    var results = Seeds.of(TestSize.of(25, 200)).mapToObj(OneServerSimulationTest::runAndReport).toList();
    assertThat(results.stream().filter(it -> !it.broken().isEmpty()).count())
        .as("seeds that break an invariant; the output has the cases").isZero();
    var bySize = results.stream().collect(Collectors.groupingBy(Result::nodes));
    assertThat(bySize.keySet()).containsOnly(1, 3, 5);
    bySize.forEach(OneServerSimulationTest::assertWorthJudging);
  }

  private static Result runAndReport(long seed) {
    var result = OneServerSimulation.run(seed, Defaults.OF_THE_PRODUCT, false);
    result.broken().forEach((invariant, first) -> System.out.println("Seed " + seed + ": " + invariant + " " + first));
    return result;
  }

  /** Runs without results, or without faults, would pass the oracle. */
  private static void assertWorthJudging(int nodes, List<Result> results) {
    var tally = results.stream().map(Result::tally).reduce(Tally::plus).orElseThrow();
    System.out.println(results.size() + " runs with " + nodes + " nodes: " + tally);
    assertThat(tally.results()).as("results").isGreaterThan(tally.failed());
    assertThat(tally.uncertain()).as("uncertain replies").isPositive();
    assertThat(results.stream().mapToInt(Result::listings).sum()).as("listings of keys").isPositive();
    var faults = results.stream().flatMap(it -> it.faults().stream()).toList();
    assertThat(faults).anyMatch(it -> it instanceof Fault.Stop stop && stop.powerFails())
        .anyMatch(it -> it instanceof Fault.Stop stop && !stop.powerFails());
    if (nodes > 1) {
      assertThat(tally.refused()).as("refusals").isPositive();
      assertThat(faults).hasAtLeastOneElementOfType(Fault.Cut.class).hasAtLeastOneElementOfType(Fault.Detour.class);
      assertThat(results.stream().filter(Result::hasMoved).count()).as("runs in which keys have moved").isPositive();
    }
  }

  /** A single node has no other replica, so the test must find its fault by the power cut. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void sloppyLevelsWithASyncEachSecondAreNotOneServer(int nodes) {
    var verdicts = Seeds.ofSearch(10, seed -> OneServerSimulation.nodesOf(seed) == nodes)
        .mapToObj(seed -> OneServerSimulation.run(seed, Defaults.OF_DYNAMO, false).broken())
        .map(broken -> broken.getOrDefault(Invariant.IS_ONE_SERVER, ""));
    assertThat(verdicts.anyMatch(verdict -> verdict.contains("not linearizable"))).isTrue();
  }
}
