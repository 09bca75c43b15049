package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.kernel.Seeds;
import dev.torc.cluster.sim.mutant.ProofMutants;
import dev.torc.cluster.sim.scenario.LostDisks.Case;
import dev.torc.cluster.sim.scenario.LostDisks.Law;
import java.util.EnumMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any number of disks is lost, and no write with them in silence: {@link LostDisks}. */
@Tag("system")
class LostDisksSimulationTest {
  private static final int MUTANT_SEEDS = 60;

  @Test
  void aSlotServesExactlyIfItHasProofOrItsLossIsAccepted() {
    var cases = new EnumMap<Case, Integer>(Case.class);
    for (long seed : Seeds.of(40).toArray()) {
      var run = new LostDisks(seed, Mutant.NONE).run();
      assertThat(run.broken).isEmpty();
      run.cases.forEach((kind, count) -> cases.merge(kind, count, Integer::sum));
    }
    System.out.println("keys judged beside lost disks: " + cases);
    assertThat(cases).containsOnlyKeys(Case.values());
  }

  @Test
  void sourcesThatHaveLostTheirDisksMustNotBeProof() {
    assertBreaks(ProofMutants.TakesAnyAnswerForProof::new, Law.NO_SILENT_LOSS);
    assertBreaks(ProofMutants.TakesAnyAnswerForProof::new, Law.STAYS_INCOMPLETE);
  }

  @Test
  void theProofComesWithTheRecordsSoNoDataDependsOnReports() {
    LongStream.rangeClosed(1, 5).forEach(seed -> assertThat(new LostDisks(seed, new ProofMutants.GetsNoReports())
        .run().broken).doesNotContainKeys(Law.STAYS_INCOMPLETE, Law.NO_SILENT_LOSS, Law.EMPTY_IS_NOT_ABSENT));
  }

  @Test
  void aCoordinatorMustRefuseAtEachLevel() {
    assertBreaks(ProofMutants.CoordinatesWithoutProof::new, Law.REFUSES_AND_SAYS_WHY);
  }

  @Test
  void anEmptyReplicaMustNotStampBeforeItHasHeardOfProof() {
    assertBreaks(ProofMutants.StampsOnAnEmptyDisk::new, Law.NO_WRITE_ON_EMPTY_DISKS);
  }

  @Test
  void anEmptyReplicaMustBePartOfNoMajority() {
    assertBreaks(ProofMutants.CountsAnEmptyDiskInAMajority::new, Law.NO_WRITE_ON_EMPTY_DISKS);
  }

  @Test
  void theAnswerOfAnEmptyReplicaMustCountAtNoLevel() {
    assertBreaks(ProofMutants.ReadsAnEmptyDisk::new, Law.EMPTY_IS_NOT_ABSENT);
  }

  @Test
  void aPowerCutMustNotNeedAnOperator() {
    assertBreaks(ProofMutants.TakesAPowerCutForALostDisk::new, Law.SERVES);
  }

  private static void assertBreaks(Supplier<Mutant> mutant, Law law) {
    assertThat(LongStream.rangeClosed(1, MUTANT_SEEDS)
        .anyMatch(seed -> new LostDisks(seed, mutant.get()).run().broken.containsKey(law))).as(law.name()).isTrue();
  }
}
