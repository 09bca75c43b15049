package dev.torc.cluster.pubsub.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.pubsub.broadcast.BroadcastSimulation.Fault;
import dev.torc.cluster.pubsub.broadcast.BroadcastSimulation.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BroadcastSimulationTest {
  private static final int SEEDS = 3;

  private static Stream<BroadcastSimulation> runs(Fault fault) {
    return Seeds.of(SEEDS).mapToObj(seed -> new BroadcastSimulation(seed, fault, Mutant.NONE).run());
  }

  @ParameterizedTest
  @EnumSource
  void aSubscriberGetsEachAcknowledgedMessageInOrderOrIsDisconnected(Fault fault) {
    Seeds.of(SEEDS).forEach(seed -> {
      var run = new BroadcastSimulation(seed, fault, Mutant.NONE).run();
      assertThat(run.history.violation()).as("seed %d", seed).isEmpty();
      assertThat(run.errorsOfWellNodes).as("the errors at seed %d", seed).isZero();
      assertThat(run.waitsMillis).as("the waits at seed %d", seed).hasSizeGreaterThan(100)
          .allMatch(millis -> millis <= 500);
    });
  }

  @Test
  void withoutAFaultEachSubscriberIsCounted() {
    assertThat(runs(Fault.NONE)).allMatch(run -> run.wrongCounts == 0);
  }

  /** Each node that is well has two publishers. */
  @Test
  void aDeadNodeDelaysEachPublisherOnceAndDisconnectsNoSubscriber() {
    assertThat(runs(Fault.DEATH)).allSatisfy(run -> {
      assertThat(run.waitsMillis.stream().filter(millis -> millis > 150)).hasSizeLessThanOrEqualTo(2 * run.size() - 2);
      assertThat(run.history.subscriptions()).hasSize(run.size());
    });
  }

  @ParameterizedTest
  @CsvSource({"IGNORES_GAPS,ISOLATION", "RELAYS_NOTHING,FREEZE", "HAS_NO_LINKS,NONE", "IGNORES_REFUSALS,LATE_RESULT"})
  void eachRuleIsNeeded(Mutant mutant, Fault fault) {
    assertThat(Seeds.ofSearch(30, seed -> true)
        .anyMatch(seed -> new BroadcastSimulation(seed, fault, mutant).run().history.violation().isPresent())).isTrue();
  }
}
