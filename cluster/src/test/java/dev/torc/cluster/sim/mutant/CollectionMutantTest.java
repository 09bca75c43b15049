package dev.torc.cluster.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.CollectionSimulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.workload.SortedSetWorkload;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation of collections finds a store that breaks a rule. */
@Tag("system")
class CollectionMutantTest {
  /** If the simulation changes, another seed may find the mutant. */
  private static final long FORGETFUL_SEED = 2;

  private static final long MOST_SEEDS = 300;

  @Test
  void aDeletionThatForgetsWhatItHasDeletedIsFound() {
    assertThat(isFound(new CollectionMutants.ForgetsWhatIsDeleted(), FORGETFUL_SEED)).isTrue();
  }

  /** {@code -Dsim.seeds=N} runs N seeds. */
  @Test
  void trueSumsOfPagesBreakNothing() {
    LongStream.iterate(1, seed -> seed + 1).filter(CollectionSimulation::isSafe)
        .limit(Integer.getInteger("sim.seeds", 30))
        .forEach(seed -> assertThat(CollectionSimulation.run(seed, new CollectionMutants.SumsEachPage(), null))
            .as("seed " + seed).isEmpty());
  }

  @Test
  void aSumThatHidesADifferentPageIsFound() {
    assertThat(isFound(new CollectionMutants.RepeatsTheSumOfAPage(), 1)).isTrue();
  }

  private static boolean isFound(Mutant mutant, long likely) {
    return LongStream.concat(LongStream.of(likely), LongStream.rangeClosed(1, MOST_SEEDS))
        .filter(CollectionSimulation::isSafe)
        .anyMatch(seed -> CollectionSimulation.run(seed, mutant, null).containsKey(Invariant.ELEMENTS_ARE_AS_WRITTEN));
  }

  @Test
  void equalSumsOfDifferentElementsAreFound() {
    assertThat(isFoundInOrder(CollectionMutants.HasOneSum::new)).isTrue();
  }

  @Test
  void anIndexThatKeepsAnOldScoreIsFound() {
    assertThat(isFoundInOrder(CollectionMutants.KeepsFirstScore::new)).isTrue();
  }

  private static boolean isFoundInOrder(Supplier<Mutant> mutant) {
    return LongStream.rangeClosed(1, MOST_SEEDS).filter(CollectionSimulation::isSafe)
        .anyMatch(seed -> CollectionSimulation.run(seed, mutant.get(), null, SortedSetWorkload::new)
            .containsKey(Invariant.ELEMENTS_ARE_AS_WRITTEN));
  }
}
