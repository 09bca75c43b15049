package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** How a slot gets back the records that it may have lost, and when it counts as whole. */
class CopyingTranscriptTest extends RecoveryTranscript {
  private static final StoredRecord ON_B = record("b", 8);
  private static final StoredRecord ON_C = record("c", 9);
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY, "later");

  @Test
  void aSlotIsWholeWhenOneReplicaSentAllAndTheOtherHoldsTheSame() {
    start(THREE, LACKS_RECORDS);
    says(tick(), asks(C, 0, records(FROM)));
    says(answers(0, page(BEHIND_KEY, ON_C)), store(1, fill(ON_C)));
    says(stores(1, accepted()));
    says(tick(), asks(C, 2, records(BEHIND_KEY)));
    says(answers(2, last()));
    says(tick(), asks(B, 3, compare(THREE, ON_C)));
    says(answers(3, same()));
    says(tick(), store(4, complete(false)));
    slots.clear();
    says(stores(4, accepted()));
    says(tick());
    says(tickAfter(10 * AGAIN));
    assertThat(told.getLast()).isEqualTo(new CatchUpState(0, 0, 1, 0, false, 0));
  }

  @Test
  void whatTheOtherHoldsBesideItTells() {
    start(THREE, LACKS_RECORDS);
    tick();
    says(answers(0, last(ON_C)), store(1, fill(ON_C)));
    stores(1, accepted());
    says(tick(), asks(B, 2, compare(THREE, ON_C)));
    answers(2, other());
    says(tick(), asks(B, 3, records(FROM)));
    says(answers(3, page(BEHIND_KEY, ON_B)), store(4, fill(ON_B)));
    stores(4, accepted());
    says(tick(), asks(B, 5, records(BEHIND_KEY)));
    answers(5, last());
    says(tick(), store(6, complete(false)));
  }

  @Test
  void aReplicaThatCannotCompareSendsAllItsRecords() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, last());
    says(tick(), asks(B, 1, compare(THREE)));
    answers(1, new StoreAnswer.Failed(StoreAnswer.Cause.COUNTING, "the trees are being built"));
    says(tick(), asks(B, 2, records(FROM)));
    answers(2, last());
    says(tick(), store(3, complete(false)));
  }

  @Test
  void withoutOwnTreesKeysWithDifferentNumbersOfReplicasAreNotCompared() {
    var five = new Policy(Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.of(5), Optional.empty());
    trees.partitionBy(ReplicaCounts.of(PolicyTable.EMPTY.with(Bytes.of("five:"), Optional.of(five))));
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, last());
    says(tick(), asks(B, 1, records(FROM)));
  }

  @Test
  void eachRangeIsCopiedFromAnotherReplica() {
    slots.put(SLOT - CatchUp.RANGE_SLOTS, LACKS_RECORDS);
    start(THREE, LACKS_RECORDS);
    assertThat(tick()).satisfiesExactly(first -> assertThat(first).matches(it -> ((Effect.Send) it).to().equals(B)),
        second -> assertThat(second).matches(it -> ((Effect.Send) it).to().equals(C)));
  }

  @Test
  void ifTheFullCopyFailsAnotherReplicaSendsWhatIsLeft() {
    start(FIVE, LACKS_RECORDS);
    tickInVain();
    says(tickAfter(SETTLED), asks(E, 4, records(FROM)));
    says(answers(4, page(BEHIND_KEY, ON_C)), store(5, fill(ON_C)));
    stores(5, accepted());
    says(tick(), asks(E, 6, records(BEHIND_KEY)));
    answers(6, failed());
    says(tick(), asks(B, 7, compare(FIVE, ON_C)), asks(C, 8, compare(FIVE, ON_C)), asks(D, 9, compare(FIVE, ON_C)),
        asks(E, 10, compare(FIVE, ON_C)));
    answers(7, other());
    answers(8, same());
    answers(9, other());
    answers(10, failed());
    says(tick(), asks(B, 11, records(FROM)));
    says(answers(11, last(ON_B)), store(12, fill(ON_B)));
    stores(12, accepted());
    says(tick(), asks(D, 13, compare(FIVE, ON_B)), asks(E, 14, compare(FIVE, ON_B)));
    answers(13, same());
    answers(14, failed());
    says(tick(), asks(E, 15, records(FROM)));
    answers(15, failed());
    says(tick(), store(16, complete(false)));
  }

  @Test
  void aPageThatCannotBeDecodedDoesNotCount() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, new SlotAnswer.Records(List.of(new SlotAnswer.Kept(KEY, Bytes.of("none"))), ScanPoint.END));
    says(tick(), asks(B, 1, records(FROM)));
    says(answers(1, last(ON_B)), store(2, fill(ON_B)));
    stores(2, accepted());
    says(tick(), asks(C, 3, compare(THREE, ON_B)));
    answers(3, other());
    says(tick(), asks(C, 4, records(FROM)));
    answers(4, new SlotAnswer.Records(List.of(new SlotAnswer.Kept(KEY, Bytes.of("none"))), ScanPoint.END));
    says(tick());
    says(tickAfter(AGAIN), asks(C, 5, records(FROM)));
  }

  @Test
  void theNextPageIsAskedForWhileTheLastOneIsStored() {
    start(THREE, LACKS_RECORDS);
    tick();
    pass(400);
    says(answers(0, page(BEHIND_KEY, ON_C)), store(1, fill(ON_C)));
    says(tick(), asks(C, 2, records(BEHIND_KEY)));
    answers(2, last());
    says(tick());
    stores(1, accepted());
    says(tick(), asks(B, 3, compare(THREE, ON_C)));
  }

  @Test
  void aPageThatTheOwnStoreIsTooBusyForIsFetchedAgainAndCountsOnce() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, last(ON_C));
    stores(1, BUSY);
    says(tick());
    says(tickAfter(CopyWindow.QUEUE_MILLIS), asks(C, 2, records(FROM)));
    answers(2, last(ON_C));
    stores(3, accepted());
    says(tick(), asks(B, 4, compare(THREE, ON_C)));
  }

  @Test
  void aSourceThatStaysBusyIsPassedOver() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, BUSY);
    says(tickAfter(TIMEOUT), asks(C, 1, records(FROM)));
    answers(1, BUSY);
    says(tick(), asks(B, 2, records(FROM)));
  }

  @Test
  void aSourceThatHasSentPagesMayLoseOneButNotTwoInARow() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, page(BEHIND_KEY));
    says(tick(), asks(C, 1, records(BEHIND_KEY)));
    says(tickAfter(2 * TIMEOUT));
    says(tickAfter(CopyWindow.QUEUE_MILLIS), asks(C, 2, records(BEHIND_KEY)));
    says(tickAfter(2 * TIMEOUT), asks(B, 3, records(FROM)));
  }

  @Test
  void aPageThatEndsWhereItBeganDoesNotCount() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, page(FROM));
    says(tick(), asks(B, 1, records(FROM)));
  }

  @Test
  void ofFiveAMajorityOfTheOthersIsEnough() {
    start(FIVE, LACKS_RECORDS);
    tickInVain();
    tickAfter(SETTLED);
    answersAlike(4, same(), same(), failed());
    answers(8, failed());
    says(tick(), store(9, complete(false)));
  }

  /**
   * A coordinator may still count an acknowledgement from before the loss, together with one from a replica that has
   * answered here already.
   */
  @Test
  void soonAfterTheLossAMajorityIsNotEnough() {
    start(FIVE, LACKS_RECORDS);
    tick();
    answersAlike(0, same(), same(), failed());
    answers(4, failed());
    says(tick());
    says(tickAfter(AGAIN), asks(E, 5, records(FROM)));
  }

  @Test
  void anotherLossIsAsLongAgo() {
    start(FIVE, LACKS_RECORDS);
    tickInVain();
    pass(SETTLED);
    slots.put(SLOT, new Wholeness(3, true, false));
    tick();
    answersAlike(4, same(), same(), failed());
    answers(8, failed());
    says(tick());
  }

  @Test
  void oneThatIsCatchingUpItselfIsNoPartOfAMajority() {
    start(FIVE, LACKS_RECORDS);
    tickInVain();
    tickAfter(SETTLED);
    answersAlike(4, same(), catchingUp(same()), failed());
    answers(8, failed());
    says(tick());
    says(tickAfter(AGAIN), asks(E, 9, records(FROM)));
  }

  @Test
  void aReplicaThatLosesRecordsDuringTheCopyDoesNotCountAnyMore() {
    start(FIVE, LACKS_RECORDS);
    tickInVain();
    tickAfter(SETTLED);
    answersAlike(4, same(), other(), failed());
    answers(8, catchingUp(last()));
    says(tick(), asks(D, 9, compare(FIVE)));
    answers(9, failed());
    says(tick(), asks(D, 10, records(FROM)));
    answers(10, failed());
    says(tick());
  }

  @Test
  void theAnswersOfAllOthersAreEnoughEvenIfAllAreCatchingUp() {
    start(FIVE, LACKS_RECORDS);
    tick();
    answers(0, catchingUp(last()));
    tick();
    for (int n = 1; n < 4; n++) {
      answers(n, catchingUp(same()));
    }
    says(tick(), store(4, complete(false)));
  }

  @Test
  void whenOneOfTwoOthersFailsInTheMiddleAllIsBegunAgain() {
    start(THREE, LACKS_RECORDS);
    tick();
    says(answers(0, page(BEHIND_KEY, ON_C)), store(1, fill(ON_C)));
    says(upkeep.onPeerDown(B, now()));
    stores(1, accepted());
    says(tick(), asks(C, 2, records(BEHIND_KEY)));
    answers(2, last());
    says(tick());
    says(tick());
    assertThat(told.getLast().pending()).isOne();
    says(tickAfter(AGAIN));
    assertThat(told.getLast().isWaiting()).isFalse();
    says(tickAfter(AGAIN));
    assertThat(told.getLast()).isEqualTo(new CatchUpState(Slot.COUNT, 1, 1, NOON, true, 0));
    upkeep.onPeerUp(B, now());
    says(tickAfter(AGAIN), asks(C, 3, records(FROM)));
  }

  @Test
  void whatIsNotAnsweredInTimeIsLostAndChangesNothingLater() {
    start(THREE, LACKS_RECORDS);
    tick();
    says(tickAfter(TIMEOUT - 1));
    says(tickAfter(2 * TIMEOUT), asks(B, 1, records(FROM)));
    says(answers(0, last(ON_C)));
    says(tick());
  }

  @Test
  void whatTheOwnStoreDoesNotTakeIsFetchedAgain() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, last(ON_C));
    tick();
    stores(1, failed());
    says(tick());
    says(tickAfter(AGAIN), asks(C, 2, records(FROM)));
  }

  @Test
  void aSlotWithAnotherLossMeanwhileIsNotComplete() {
    start(THREE, LACKS_RECORDS);
    tick();
    answers(0, last());
    tick();
    answers(1, same());
    says(tick(), store(2, complete(false)));
    slots.put(SLOT, new Wholeness(3, true, false));
    stores(2, new StoreAnswer.Confirmed(false));
    says(tick());
    says(tickAfter(AGAIN), asks(C, 3, records(FROM)));
  }

  /**
   * The replica that sends the full copy, asked with question n, holds no record. These are the answers of the three
   * others, which compare with it.
   */
  private void answersAlike(int n, StoreAnswer... compared) {
    answers(n, last());
    tick();
    for (int i = 0; i < compared.length; i++) {
      answers(n + 1 + i, compared[i]);
    }
    tick();
  }

  /** The first attempt after the loss fails with five replicas, and is repeated. */
  private void tickInVain() {
    for (int n = 0; n < 4; n++) {
      assertThat(tick()).hasSize(1);
      answers(n, failed());
    }
    says(tick());
  }
}
