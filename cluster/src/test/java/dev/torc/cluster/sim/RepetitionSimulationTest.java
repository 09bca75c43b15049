package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.workload.RepeatingWorkload;
import java.util.ArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands with ids of their clients, under all faults but clocks beyond their limit. {@code -Dsim.seeds=N} runs N
 * seeds.
 */
@Tag("system")
class RepetitionSimulationTest {

  @Test
  void aCommandThatIsSentThroughSeveralNodesIsAppliedOnceAndHasOneReply() {
    check(Seeds.of(10, it -> !SimConfig.of(it).farJumps()));
  }

  @Test
  void withoutFaultsOfTheClusterARepetitionGetsNoError() {
    check(Seeds.of(2, it -> SimConfig.of(it).isCalm() && !SimConfig.of(it).farJumps()));
  }

  private static void check(LongStream seeds) {
    var workloads = new ArrayList<RepeatingWorkload>(1);
    long recovered = 0;
    for (long seed : seeds.toArray()) {
      assertThat(CollectionSimulation.run(seed, Mutant.NONE, null, cluster -> {
        workloads.add(new RepeatingWorkload(cluster));
        return workloads.getLast();
      })).as("seed " + seed).isEmpty();
      recovered += workloads.removeLast().recovered();
    }
    assertThat(recovered).as("commands that a repetition has answered").isPositive();
  }
}
