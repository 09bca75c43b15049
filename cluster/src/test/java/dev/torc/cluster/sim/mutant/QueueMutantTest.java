package dev.torc.cluster.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.CollectionSimulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.workload.QueueWorkload;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation of queues finds what loses an item, gives it twice, or changes the order. */
@Tag("system")
class QueueMutantTest {
  private static final long MOST_SEEDS = 300;

  @Test
  void itemsAreGivenTwiceIfReplicasBreakTheirPromises() {
    assertThat(finds(1, StrongMutants.IgnoresPromises::new)).isTrue();
  }

  @Test
  void itemsAreLostIfTheResultOfARemovalIsForgotten() {
    assertThat(finds(24, StrongMutants.ForgetsResults::new)).isTrue();
  }

  @Test
  void itemsAreLostIfAPushMayGetAnEarlierDotThanTheLastOne() {
    assertThat(finds(2, StoreMutants.DotsFromTheWall::new)).isTrue();
  }

  /** @param first a seed that finds it. If the simulation changes, another one may */
  private static boolean finds(long first, Supplier<Mutant> mutant) {
    return LongStream.concat(LongStream.of(first), LongStream.rangeClosed(1, MOST_SEEDS))
        .filter(CollectionSimulation::isSafe)
        .anyMatch(seed -> CollectionSimulation.run(seed, mutant.get(), null, QueueWorkload::new)
            .containsKey(Invariant.ELEMENTS_ARE_AS_WRITTEN));
  }
}
