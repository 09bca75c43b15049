package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.message.Request;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.workload.RepeatingWorkload;
import java.util.ArrayList;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands with ids of their clients, under all faults but clocks beyond their limit. {@code -Dsim.seeds=N} runs N
 * seeds.
 */
@Tag("system")
class RepetitionSimulationTest {
  private static final int MOST_MUTANT_SEEDS = 100;

  @Test
  void aCommandThatIsSentThroughSeveralNodesIsAppliedOnceAndHasOneReply() {
    var workloads = new ArrayList<RepeatingWorkload>(1);
    long recovered = 0;
    for (long seed : seeds().limit(Integer.getInteger("sim.seeds", 30)).toArray()) {
      assertThat(CollectionSimulation.run(seed, Mutant.NONE, null, cluster -> {
        workloads.add(new RepeatingWorkload(cluster));
        return workloads.getLast();
      })).as("seed " + seed).isEmpty();
      recovered += workloads.removeLast().recovered();
    }
    assertThat(recovered).as("commands that a repetition has answered").isPositive();
  }

  @Test
  void aNodeThatGivesARepetitionAnotherIdIsFound() {
    assertFound(Invariant.APPLIED_ONCE, (once, number) -> new Request.Once(once.request(), once.id() + number,
        once.deadlineMillis(), once.sending()));
  }

  /** A repetition that writes nothing must leave its reply, or the first attempt could still be applied. */
  @Test
  void aNodeThatTakesARepetitionForAFirstAttemptIsFound() {
    assertFound(Invariant.ANSWERS_BELONG,
        (once, number) -> new Request.Once(once.request(), once.id(), once.deadlineMillis(), Request.Sending.FIRST));
  }

  private static void assertFound(Invariant broken, BiFunction<Request.Once, Long, Request> wrong) {
    var mutant = new Mutant() {
      @Override
      public Request asked(SimNode node, long id, Request request) {
        return request instanceof Request.Once once ? wrong.apply(once, id) : request;
      }
    };
    assertThat(seeds().limit(MOST_MUTANT_SEEDS)
        .filter(seed -> CollectionSimulation.run(seed, mutant, null, RepeatingWorkload::new).containsKey(broken))
        .findFirst()).isPresent();
  }

  private static LongStream seeds() {
    return LongStream.iterate(1, seed -> seed + 1).filter(seed -> !SimConfig.of(seed).farJumps());
  }
}
