package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** How a slot takes part in batches again after its votes were lost. */
class FencingTranscriptTest extends RecoveryTranscript {
  private static final Wholeness LACKS_ALL = new Wholeness(2, true, true);
  private static final long STAMP = NOON + SKEW;
  private static final Bytes ROW = Bytes.of("row");
  private static final Bytes OTHER_ROW = Bytes.of("other row");

  @Test
  void theFenceComesAtOnceAndBeforeTheRecordsAndTheOutcomesAreAdoptedBeforeTheSlotIsWhole() {
    start(THREE, LACKS_ALL);
    says(tick(), asks(B, 0, fence(STAMP)), asks(C, 1, fence(STAMP)));
    answers(0, ended(ROW));
    says(tick());
    answers(1, ended(OTHER_ROW));
    says(tick(), asks(C, 2, records(FROM)));
    answers(2, last());
    says(tick(), asks(B, 3, compare(THREE)));
    answers(3, same());
    says(tick(), store(4, new BatchStep.Adopt(RANGE, STAMP, List.of(ROW, OTHER_ROW))));
    stores(4, accepted());
    says(tick(), store(5, complete(true)));
  }

  @Test
  void aSlotThatLacksOnlyItsVotesComparesItsRecordsBehindTheFence() {
    start(TWO, LACKS_PROMISES);
    says(tick(), asks(B, 0, fence(STAMP)));
    answers(0, ended());
    says(tick(), asks(B, 1, records(FROM)));
  }

  @Test
  void aLossWhileTheProcessRunsHasTheStampOfThatTime() {
    start(TWO, B);
    says(tick());
    slots.put(SLOT, LACKS_ALL);
    says(tickAfter(60_000), asks(B, 0, fence(STAMP + 60_000)));
  }

  @Test
  void aSourceIsFencedOnlyWithItsLastPage() {
    start(TWO, LACKS_ALL);
    tick();
    answers(0, new BatchAnswer.Ended(List.of(ROW), OptionalLong.of(7)));
    says(tick(), asks(B, 1, new BatchStep.Fence(RANGE, STAMP, OptionalLong.of(7))));
    answers(1, failed());
    says(tick());
    says(tickAfter(AGAIN), asks(B, 2, fence(STAMP)));
  }

  @Test
  void aSourceThatIsNotFencedIsNotAskedForRecordsAndDoesNotCount() {
    fenceFive(ended(), ended(), ended(), failed());
    assertThat(tick()).singleElement().asString().contains("Records").doesNotContain("to=" + E);
    answers(4, last());
    assertThat(tick()).hasSize(2).asString().doesNotContain("to=" + E);
  }

  @Test
  void aSourceThatHasLostItsOwnVotesDoesNotCountTowardsAMajority() {
    fenceFive(ended(), ended(), catchingUp(ended()), failed());
    says(tick());
  }

  @Test
  void aSlotWhoseOutcomesAreNotAdoptedIsNotWhole() {
    accepted.add(SLOT);
    start(ring(3, SELF), LACKS_ALL);
    says(tick(), store(0, new BatchStep.Adopt(RANGE, STAMP, List.of())));
    stores(0, failed());
    says(tick());
  }

  /** Long after the loss, so that a majority of the others is enough. */
  private void fenceFive(StoreAnswer... answers) {
    slots.put(SLOT, LACKS_ALL);
    start(FIVE);
    says(tick());
    List.of(B, C, D, E).forEach(peer -> upkeep.onPeerUp(peer, now()));
    assertThat(tickAfter(SETTLED)).hasSize(4);
    for (int n = 0; n < answers.length; n++) {
      answers(n, answers[n]);
    }
  }

  private static StoreStep fence(long stampMillis) {
    return new BatchStep.Fence(RANGE, stampMillis, OptionalLong.empty());
  }

  private static StoreAnswer ended(Bytes... rows) {
    return new BatchAnswer.Ended(List.of(rows), OptionalLong.empty());
  }
}
