package dev.torc.cluster.commit.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final SlotRange SLOT = new SlotRange(KEY.slot(), KEY.slot());
  private static final long TIMEOUT_MILLIS = 1_000;
  private static final int OTHER_EXECUTOR = 1;
  private static final StoreAnswer YES = new BatchAnswer.Yes();
  private static final Proposal COMMIT = new Proposal(Proposal.EXECUTOR, Verdict.COMMITTED);

  private final MemoryLedger ledger = new MemoryLedger();
  private long ids;

  // ---- The near path.

  @Test
  void aMarkedYesAcceptsTheCommitInTheSyncOfTheVote() {
    var batch = batch(writing());
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false, true, Optional.empty()))).isEqualTo(YES);
    assertThat(ledger.writes).isOne();
    ledger.losePower();
    assertThat(ledger.ask(recover(batch, 5))).isEqualTo(new BatchAnswer.Promised(true, Optional.of(Proposal.NEAR)));
  }

  @Test
  void aMarkedQuestionReplacesNoAcceptedAbort() {
    var batch = batch(writing());
    var marked = new BatchStep.Prepare(batch, false, true, Optional.empty());
    var abort = new Proposal(Proposal.EXECUTOR, Verdict.ABORTED);
    ledger.ask(marked);
    ledger.ask(new BatchStep.Accept(batch.header(), abort, batch.header().keepMillis()));
    assertThat(ledger.ask(marked)).isEqualTo(YES);
    assertThat(ledger.ask(recover(batch, 5))).isEqualTo(new BatchAnswer.Promised(true, Optional.of(abort)));
  }

  @Test
  void aMarkedVoteThatIsNotWrittenAcceptsNothing() {
    var batch = batch(writing());
    ledger.refusesRows = true;
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false, true, Optional.empty())))
        .isInstanceOf(StoreAnswer.Failed.class);
    ledger.refusesRows = false;
    assertThat(ledger.ask(recover(batch, 5))).isEqualTo(new BatchAnswer.Promised(false, Optional.empty()));
  }

  @Test
  void anOutcomeWaitsForTheVoteAndTheNextBatchForBoth() {
    var first = batch(writing());
    var next = new BatchStep.Prepare(batch(afterTheWritesOf(first)), false);
    ledger.holdsTasks = true;
    ledger.answers(new BatchStep.Prepare(first, false));
    end(first, Verdict.COMMITTED);
    assertThat(ledger.answers(next)).isEmpty();
    assertThat(ledger.finishTasks()).containsExactly(YES);
    assertThat(ledger.finishTasks()).isEmpty();
    assertThat(ledger.finishTasks()).containsExactly(YES);
    assertThat(ledger.ask(recover(first, 5))).isEqualTo(new BatchAnswer.Decided(Verdict.COMMITTED));
  }

  /** A ledger begins the outcomes of a run first, and a small message passes a large one. */
  @Test
  void aBatchThatFollowsItsOutcomeIsMergedWithoutAVote() {
    var first = batch(writing());
    var next = new BatchStep.Prepare(batch(afterTheWritesOf(first)), false);
    assertThat(ledger.answers(new BatchStep.Prepare(first, false),
        new BatchStep.End(first.header().id(), Verdict.COMMITTED, Optional.empty()), next))
        .hasExactlyElementsOfTypes(StoreAnswer.Confirmed.class, StoreAnswer.Confirmed.class, BatchAnswer.Yes.class);
    assertThat(ledger.ask(recover(first, 5))).isEqualTo(new BatchAnswer.Decided(Verdict.COMMITTED));
  }

  @Test
  void anOutcomeBeforeARefusalLeavesNoLockAndNoReply() {
    var batch = batch(writing());
    ledger.holdsTasks = true;
    ledger.answers(new BatchStep.Prepare(batch, false));
    end(batch, Verdict.COMMITTED);
    setPlainly();
    assertThat(ledger.finishTasks()).singleElement().isInstanceOf(BatchAnswer.Conflicting.class);
    assertThat(ledger.locks.isLocked(KEY)).isFalse();
    assertThat(ledger.hasEntries()).isFalse();
  }

  private static KeyPart afterTheWritesOf(Batch batch) {
    var other = new MemoryLedger();
    other.ask(new BatchStep.End(batch.header().id(), Verdict.COMMITTED, Optional.of(batch)));
    return new KeyPart(KEY, other.records.summary(KEY).fingerprint(KEY, other.records.records().get(KEY)), 0,
        StoredRecord.EMPTY);
  }

  // ---- Shards that answer later.

  @Test
  void aPlainStepWaitsForABatchWhoseFingerprintsAreBeingRead() {
    ledger.holdsTasks = true;
    var batch = batch(writing());
    assertThat(ledger.answers(new BatchStep.Prepare(batch, false))).isEmpty();
    assertThat(ledger.locks.isLocked(KEY)).isTrue();
    assertThat(ledger.answers(new BatchStep.Await(List.of(batch.header().id()), 100))).isEmpty();
    setPlainly();
    assertThat(ledger.finishTasks()).hasExactlyElementsOfTypes(BatchAnswer.Conflicting.class,
        StoreAnswer.Confirmed.class);
    assertThat(ledger.locks.isLocked(KEY)).isFalse();
  }

  @Test
  void aPromiseDuringTheLookPreventsTheVote() {
    ledger.holdsTasks = true;
    var batch = batch(writing());
    ledger.answers(new BatchStep.Prepare(batch, false));
    assertThat(ledger.ask(recover(batch, 5))).isEqualTo(new BatchAnswer.Promised(false, Optional.empty()));
    assertThat(ledger.finishTasks()).singleElement().isInstanceOf(StoreAnswer.Failed.class);
    assertThat(ledger.locks.isLocked(KEY)).isFalse();
  }

  @Test
  void aFenceDuringTheLookPreventsTheVote() {
    ledger.holdsTasks = true;
    ledger.answers(new BatchStep.Prepare(batch(writing()), false));
    assertThat(ledger.ask(fence(ledger.nowMillis))).isInstanceOf(BatchAnswer.Ended.class);
    assertThat(ledger.finishTasks()).singleElement().isInstanceOf(BatchAnswer.Fenced.class);
  }

  @Test
  void aDoubledPrepareGetsTheVoteOfTheFirst() {
    ledger.holdsTasks = true;
    var prepare = new BatchStep.Prepare(batch(writing()), false);
    ledger.answers(prepare);
    assertThat(ledger.answers(prepare)).isEmpty();
    assertThat(ledger.finishTasks()).containsExactly(YES, YES);
  }

  @Test
  void theLockStaysUntilTheLedgerKnowsThatTheWritesAreMerged() {
    var first = voted(writing());
    ledger.holdsTasks = true;
    assertThat(end(first, Verdict.COMMITTED)).isEmpty();
    ledger.performTasks();
    var next = batch(reading());
    assertThat(ledger.locks.isLocked(KEY)).isTrue();
    assertThat(ledger.answers(new BatchStep.Prepare(next, false))).containsExactly(new StoreAnswer.Confirmed(true));
    assertThat(ledger.finishTasks()).containsExactly(YES);
  }

  @Test
  void aCheckWaitsForTheMergeOfItsKeyAndMeetsNoLock() {
    var check = new BatchStep.Check(1, List.of(reading()), false);
    var first = voted(writing());
    ledger.holdsTasks = true;
    end(first, Verdict.COMMITTED);
    assertThat(ledger.answers(check)).isEmpty();
    ledger.finishTasks();
    assertThat(conflict(ledger.finishTasks().getFirst())).isEqualTo(Conflict.Kind.DIFFERS);
  }

  @Test
  void theTasksOfSlowShardsCountAgainstTheBudget() {
    ledger.holdsTasks = true;
    ledger.budgetBytes = 100;
    var check = new BatchStep.Check(1, List.of(reading()), false);
    assertThat(ledger.answers(check)).isEmpty();
    assertThat(ledger.ask(check)).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(ledger.finishTasks()).containsExactly(YES);
    assertThat(ledger.answers(check)).isEmpty();
  }

  @Test
  void aQuickCheckPassesOnlyAFreeAndEqualKeyOfAWholeSlot() {
    var check = new BatchStep.Check(1, List.of(reading()), false);
    BooleanSupplier passes = () -> QuickCheck.passes(check, ledger.locks, ledger,
        look -> ledger.perform(List.of(look)).getFirst());
    assertThat(passes.getAsBoolean()).isTrue();
    var batch = voted(writing());
    assertThat(passes.getAsBoolean()).as("locked").isFalse();
    end(batch, Verdict.ABORTED);
    ledger.wholeness = Wholeness.WHOLE.forget(2, true);
    assertThat(passes.getAsBoolean()).as("catching up").isFalse();
    ledger.wholeness = Wholeness.WHOLE;
    setPlainly();
    assertThat(passes.getAsBoolean()).as("changed").isFalse();
  }

  // ---- Batches in pieces.

  @Test
  void piecesSurviveAPowerCutAfterTheVoteAndAreLockedUntilTheLastIsMerged() {
    long before = fingerprint();
    var batch = staged(reading(), writing());
    assertThat(ledger.ask(voteOn(batch, 2))).isEqualTo(YES);
    ledger.losePower();
    ledger.nowMillis += 60_000;
    end(batch, Verdict.COMMITTED);
    assertThat(fingerprint()).isEqualTo(before);
    assertThat(ledger.locks.beside(new StoreStep.Look(KEY, Selected.NONE), YES, ledger.now()))
        .isInstanceOf(StoreAnswer.Locked.class);
    ledger.ask(new BatchStep.Review(false));
    assertThat(fingerprint()).isNotEqualTo(before);
    voted(writing());
  }

  @Test
  void aReplicaThatLacksAPieceVotesNo() {
    assertThat(ledger.ask(voteOn(staged(writing()), 2))).isInstanceOf(StoreAnswer.Failed.class);
  }

  @Test
  void piecesWithoutAVoteDoNotCountAfterARestart() {
    var batch = staged(writing());
    ledger.ask(new BatchStep.AskWatermark());
    ledger.losePower();
    assertThat(ledger.ask(voteOn(batch, 1))).isInstanceOf(StoreAnswer.Failed.class);
    voted(writing());
  }

  @Test
  void thePiecesOfABatchThatOthersHaveCommittedReleaseTheirKeysAtOnce() {
    var batch = staged(writing());
    end(batch, Verdict.COMMITTED);
    assertThat(stage(batch.header().id(), 1, writing())).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(ledger.ask(voteOn(batch, 1))).isInstanceOf(StoreAnswer.Failed.class);
    voted(writing());
  }

  @Test
  void theVoteOnALargeBatchWaitsForTheEndOfAHold() {
    ledger.holdsVotes = true;
    assertThat(ledger.answers(voteOn(staged(writing()), 1))).isEmpty();
    ledger.holdsVotes = false;
    assertThat(ledger.answers()).containsExactly(YES);
  }

  @Test
  void aBackupWaitsOnlyForAMergeThatHasBegun() {
    var batch = staged(reading(), writing());
    ledger.ask(voteOn(batch, 2));
    assertThat(ledger.halfMerged()).isEmpty();
    end(batch, Verdict.COMMITTED);
    assertThat(ledger.halfMerged()).containsExactly(batch.header().id());
    ledger.answers();
    assertThat(ledger.halfMerged()).isEmpty();
  }

  @Test
  void aPieceNeedsRoomForTheMergeOfAllPieces() {
    var batch = staged(writing());
    ledger.roomBytes = ledger.keptBytes;
    assertThat(stage(batch.header().id(), 1, writing())).matches(DiskRoom::isRefusal);
    assertThat(ledger.keptBytes).isZero();
    voted(writing());
  }

  @Test
  void noYesIsGivenIfTheRoomForTheMergeHasGone() {
    var batch = staged(writing());
    ledger.roomBytes = ledger.keptBytes - 1;
    assertThat(ledger.ask(voteOn(batch, 1))).matches(DiskRoom::isRefusal);
  }

  @Test
  void theRoomOfAYesIsKeptUntilItsMergeAlsoAfterARestart() {
    var batch = staged(writing());
    assertThat(ledger.ask(voteOn(batch, 1))).isEqualTo(YES);
    long keptBytes = ledger.keptBytes;
    ledger.losePower();
    assertThat(ledger.keptBytes).isPositive().isEqualTo(keptBytes);
    end(batch, Verdict.COMMITTED);
    assertThat(ledger.keptBytes).isZero();
  }

  @Test
  void droppedPiecesAreDeletedWhenTheDiskTakesWritesAgain() {
    int before = ledger.rows();
    staged(writing());
    ledger.refusesRows = true;
    ledger.nowMillis += 8_000;
    ledger.answers();
    ledger.refusesRows = false;
    ledger.answers();
    assertThat(ledger.rows()).isEqualTo(before);
  }

  @Test
  void thePiecesOfASilentExecutorReleaseTheirKeys() {
    staged(reading());
    assertThat(conflict(prepare(writing()))).isEqualTo(Conflict.Kind.LONG);
    ledger.nowMillis += 8_000;
    ledger.ask(new BatchStep.Review(false));
    voted(writing());
  }

  @Test
  void aPieceIsRefusedIfItsKeyIsLockedOrHasChanged() {
    var outdated = reading();
    var other = voted(writing());
    assertThat(conflict(stage(99, 0, outdated))).isEqualTo(Conflict.Kind.BUSY);
    end(other, Verdict.COMMITTED);
    assertThat(conflict(stage(99, 0, outdated))).isEqualTo(Conflict.Kind.DIFFERS);
  }

  @Test
  void theVoteTestsTheSlotsOfThePiecesAgain() {
    var batch = staged(writing());
    ledger.wholeness = Wholeness.WHOLE.forget(2, true);
    assertThat(ledger.ask(voteOn(batch, 1))).isInstanceOf(StoreAnswer.CatchingUp.class);
  }

  private Batch staged(KeyPart... pieces) {
    var batch = batch(pieces[0]).withoutKeys();
    for (int number = 0; number < pieces.length; number++) {
      assertThat(stage(batch.header().id(), number, pieces[number])).isInstanceOf(StoreAnswer.Confirmed.class);
    }
    return batch;
  }

  private StoreAnswer stage(long batch, int number, KeyPart part) {
    var piece = new ByteWriter(64);
    BatchCodec.write(part, piece);
    return ledger.ask(new BatchStep.Stage(batch, 1, number, piece.finish(), false));
  }

  private static BatchStep voteOn(Batch batch, int pieces) {
    return new BatchStep.PrepareStaged(new BatchStep.Prepare(batch, false), pieces);
  }

  // ---- The closed time.

  @Test
  void aLockHoldsTheClosedTimeBackUntilItsWritesAreMerged() {
    var batch = timed(batch(writing()), 700);
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isEqualTo(YES);
    ledger.restart();
    assertThat(ledger.close(900)).isEqualTo(699);
    ledger.holdsTasks = true;
    end(batch, Verdict.COMMITTED);
    assertThat(ledger.close(900)).isEqualTo(699);
    ledger.finishTasks();
    assertThat(ledger.close(900)).isEqualTo(900);
    assertThat(ledger.close(800)).isEqualTo(900);
  }

  @Test
  void aLockThatReturnsAfterAPowerCutReopensNoTime() {
    end(voted(writing()), Verdict.COMMITTED);
    assertThat(ledger.close(ledger.nowMillis)).isEqualTo(ledger.nowMillis);
    ledger.losePower();
    assertThat(ledger.close(0)).isEqualTo(ledger.nowMillis);
  }

  @Test
  void aTimeThatIsClosedDuringTheVoteGetsNoYes() {
    ledger.holdsTasks = true;
    assertThat(ledger.answers(new BatchStep.Prepare(timed(batch(writing()), 700), false))).isEmpty();
    assertThat(ledger.close(700)).isEqualTo(700);
    assertThat(ledger.finishTasks()).singleElement().isInstanceOf(StoreAnswer.Failed.class);
  }

  @Test
  void noFurtherTimeIsClosedUntilARefusedRequestHasReturned() {
    ledger.close(700);
    var late = timed(batch(writing()), 700);
    assertThat(ledger.ask(new BatchStep.Prepare(late, false))).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(ledger.close(900)).isEqualTo(700);
    var again = new Batch(batch(writing()).header().withCommitTime(701), late.keys(), late.replies());
    assertThat(ledger.ask(new BatchStep.Prepare(again, false))).isEqualTo(YES);
    end(again, Verdict.COMMITTED);
    assertThat(ledger.close(900)).isEqualTo(900);
  }

  @Test
  void aRefusedRequestIsAwaitedOnlyUntilItsDeadline() {
    ledger.close(700);
    ledger.ask(new BatchStep.Prepare(timed(batch(writing()), 700), false));
    ledger.nowMillis += TIMEOUT_MILLIS;
    ledger.answers();
    assertThat(ledger.close(900)).isEqualTo(900);
  }

  @Test
  void piecesHoldNoTimeBackAndReachTheCommitTimeOfTheirVote() {
    var batch = timed(staged(writing()), 901);
    assertThat(ledger.close(900)).isEqualTo(900);
    assertThat(ledger.ask(voteOn(batch, 1))).isEqualTo(YES);
    end(batch, Verdict.COMMITTED);
    assertThat(ledger.records.records().get(KEY).version().greatestHlc()).isEqualTo(Hlc.atMillis(901));
  }

  private static Batch timed(Batch batch, long commitMillis) {
    return new Batch(batch.header().withCommitTime(commitMillis), batch.keys(), batch.replies());
  }

  // ---- Votes.

  @Test
  void aVoteAndItsLockSurviveAPowerCut() {
    var batch = voted(writing());
    ledger.losePower();
    assertThat(conflict(prepare(writing()))).isEqualTo(Conflict.Kind.BUSY);
    assertThat(ledger.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Promised(true, Optional.empty()));
  }

  @Test
  void anOutcomeSharesItsWriteWithTheNextVote() {
    end(voted(writing()), Verdict.COMMITTED);
    end(voted(writing()), Verdict.COMMITTED);
    assertThat(ledger.writes).isEqualTo(2);
    ledger.answers();
    ledger.restart();
    assertThat(ledger.locks.matter()).isFalse();
  }

  @Test
  void anOutcomeWhoseRowIsLostIsMergedAgainAndLeavesALaterWrite() {
    var batch = voted(writing());
    end(batch, Verdict.COMMITTED);
    setPlainly();
    long later = fingerprint();
    ledger.restart();
    assertThat(ledger.locks.matter()).isTrue();
    end(batch, Verdict.COMMITTED);
    assertThat(ledger.locks.matter()).isFalse();
    assertThat(fingerprint()).isEqualTo(later);
  }

  @Test
  void anOutcomeWhoseRowIsRefusedLaterIsRepeated() {
    end(voted(writing()), Verdict.COMMITTED);
    ledger.refusesRows = true;
    assertThat(prepare(writing())).isInstanceOf(StoreAnswer.Failed.class);
    ledger.refusesRows = false;
    voted(writing());
  }

  @Test
  void aWatermarkBesideRelayedOnesIsSyncedToo() {
    end(voted(writing()), Verdict.COMMITTED);
    ledger.ask(new BatchStep.AskWatermark(MemoryLedger.NODES));
    ledger.losePower();
    assertThat(ledger.locks.matter()).isFalse();
  }

  @Test
  void aWatermarkCoversAnOutcomeOfTheSameCall() {
    var end = new BatchStep.End(voted(writing()).header().id(), Verdict.COMMITTED, Optional.empty());
    ledger.answers(end, new BatchStep.AskWatermark());
    ledger.losePower();
    assertThat(ledger.locks.matter()).isFalse();
  }

  @Test
  void aLockKeepsItsAgeOverARestart() {
    var header = voted(writing()).header();
    ledger.nowMillis += header.patienceMillis() - 1;
    ledger.losePower();
    assertThat(overdue()).isEmpty();
    ledger.nowMillis += 1;
    assertThat(overdue()).containsExactly(header);
  }

  @Test
  void aClockThatWentBackDuringARestartDoesNotProlongALock() {
    var header = voted(writing()).header();
    ledger.nowMillis -= 60_000;
    ledger.losePower();
    ledger.nowMillis += header.patienceMillis();
    assertThat(overdue()).containsExactly(header);
  }

  @Test
  void aLockIsOverdueSoonerOnceAnotherExecutorRepeatsItsRequest() {
    var usual = batch(writing());
    var far = copy(usual, 2, 450);
    ledger.ask(new BatchStep.Prepare(far, false));
    ledger.nowMillis += 149;
    ledger.answers(new BatchStep.Prepare(copy(usual, 1L << 32, 150), false));
    assertThat(overdue()).isEmpty();
    ledger.nowMillis += 1;
    assertThat(overdue()).containsExactly(far.header());
  }

  @Test
  void aLockIsOverdueSoonerOnceAReadHasWaitedForAThirdOfItsTime() {
    var slow = copy(batch(writing()), 2, 900);
    ledger.ask(new BatchStep.Prepare(slow, false));
    ledger.nowMillis += 100;
    ledger.answers(new BatchStep.Await(List.of(2L), 900));
    ledger.nowMillis += 299;
    assertThat(overdue()).isEmpty();
    ledger.nowMillis += 1;
    assertThat(overdue()).containsExactly(slow.header());
  }

  private Batch copy(Batch batch, long id, long patienceMillis) {
    var it = batch.header();
    return new Batch(new BatchHeader(id, it.epoch(), ledger.nowMillis, it.deadlineMillis(), it.keepMillis(),
        patienceMillis, it.places(), it.voters()), List.of(writing()), batch.replies());
  }

  private List<BatchHeader> overdue() {
    return ((BatchAnswer.Reviewed) ledger.ask(new BatchStep.Review(false))).overdue();
  }

  @Test
  void aClaimKeepsOtherExecutorsFromWritingUntilItEnds() {
    ledger.ask(new BatchStep.Claim(7, ledger.nowMillis, OTHER_EXECUTOR, List.of(KEY), 300));
    assertThat(conflict(prepare(writing()))).isEqualTo(Conflict.Kind.BUSY);
    assertThat(ledger.ask(new BatchStep.Check(1, List.of(reading()), false))).isEqualTo(YES);
    ledger.nowMillis += 300;
    end(voted(writing()), Verdict.ABORTED);
    ledger.ask(new BatchStep.Claim(8, ledger.nowMillis, OTHER_EXECUTOR, List.of(KEY), 300));
    ledger.ask(new BatchStep.Claim(8, ledger.nowMillis, OTHER_EXECUTOR, List.of(), 0));
    voted(writing());
  }

  @Test
  void ofTwoClaimsThatOfTheOlderRequestCounts() {
    ledger.ask(new BatchStep.Claim(7, ledger.nowMillis, OTHER_EXECUTOR, List.of(KEY), 300));
    ledger.ask(new BatchStep.Claim(8, ledger.nowMillis + 1, BatchHeader.executor(ids), List.of(KEY), 300));
    assertThat(conflict(prepare(writing()))).isEqualTo(Conflict.Kind.BUSY);
    ledger.ask(new BatchStep.Claim(9, ledger.nowMillis - 1, BatchHeader.executor(ids), List.of(KEY), 300));
    voted(writing());
  }

  @Test
  void aReplicaThatHasAnsweredARecoveryNeverVotesYes() {
    var batch = batch(writing());
    assertThat(ledger.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Promised(false, Optional.empty()));
    ledger.losePower();
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(ledger.ask(accept(batch))).isEqualTo(new BatchAnswer.Preempted(1));
  }

  @Test
  void aBatchThatComesAfterItsOutcomeGetsNoVote() {
    var batch = batch(writing());
    ledger.ask(new BatchStep.End(batch.header().id(), Verdict.ABORTED, Optional.of(Batch.of(batch.header()))));
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isEqualTo(new BatchAnswer.Decided(Verdict.ABORTED));
  }

  @Test
  void anAcceptedProposalSurvivesAPowerCut() {
    var batch = batch(writing());
    assertThat(ledger.ask(accept(batch))).isEqualTo(new BatchAnswer.Accepted());
    ledger.losePower();
    assertThat(ledger.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Promised(false, Optional.of(COMMIT)));
  }

  @Test
  void aReplicaThatIsAheadOrBehindVotesNo() {
    var older = writing();
    setPlainly();
    var newer = writing();
    assertThat(conflict(prepare(older))).isEqualTo(Conflict.Kind.DIFFERS);
    ledger.records.records().clear();
    assertThat(conflict(prepare(newer))).isEqualTo(Conflict.Kind.DIFFERS);
    assertThat(ledger.locks.matter()).isFalse();
  }

  @Test
  void aKeyThatIsOnlyReadIsLockedAgainstWriters() {
    voted(reading());
    assertThat(conflict(prepare(writing()))).isEqualTo(Conflict.Kind.BUSY);
  }

  @Test
  void readersShareALockOnlyAtOneFingerprint() {
    voted(reading());
    voted(reading());
    setPlainly();
    assertThat(conflict(prepare(reading()))).isEqualTo(Conflict.Kind.BUSY);
    assertThat(conflict(ledger.ask(new BatchStep.Check(1, List.of(reading()), false)))).isEqualTo(Conflict.Kind.BUSY);
  }

  @Test
  void aCheckRespectsLocksAndTakesNone() {
    assertThat(ledger.ask(new BatchStep.Check(1, List.of(reading()), false))).isEqualTo(YES);
    voted(writing());
    assertThat(conflict(ledger.ask(new BatchStep.Check(1, List.of(reading()), false)))).isEqualTo(Conflict.Kind.BUSY);
  }

  @Test
  void aVoteNamesALesserAnchorThatWasRefusedBefore() {
    var first = voted(writing());
    assertThat(conflict(prepare(new KeyPart(KEY, fingerprint(), 1, StoredRecord.EMPTY)))).isEqualTo(Conflict.Kind.BUSY);
    assertThat(prepare(writing()))
        .isEqualTo(new BatchAnswer.Conflicting(List.of(new Conflict(KEY, Conflict.Kind.BUSY, 1))));
    end(first, Verdict.ABORTED);
    voted(writing());
  }

  @Test
  void aVoteFindsARequestThatAnotherBatchHas() {
    var first = voted(reading());
    var again = new BatchStep.Prepare(new Batch(batch(reading()).header(), first.keys(), first.replies()), false);
    assertThat(ledger.ask(again)).isInstanceOf(StoreAnswer.Failed.class);
    end(first, Verdict.COMMITTED);
    assertThat(ledger.ask(again)).isEqualTo(new BatchAnswer.Done(first.replies(), first.header().places(), 0));
  }

  @Test
  void aBatchAfterItsDeadlineGetsNoVote() {
    var batch = batch(writing());
    ledger.nowMillis += TIMEOUT_MILLIS + MemoryLedger.SKEW_MILLIS + 1;
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isInstanceOf(StoreAnswer.Failed.class);
  }

  // ---- Plain steps.

  @Test
  void plainReadsAndWritesWaitOnlyForTheLocksThatTheyFound() {
    var batch = voted(reading());
    var found = List.of(batch.header().id());
    var answer = new StoreAnswer.Confirmed(true);
    for (var step : List.of(new StoreStep.Fetch(KEY, 1), new StoreStep.Merge(KEY, StoredRecord.EMPTY), put(),
        new StoreStep.Count(0, List.of(SLOT)))) {
      assertThat(ledger.locks.beside(step, answer, ledger.now()))
          .isEqualTo(new StoreAnswer.Locked(answer, found, false));
    }
    assertThat(ledger.answers(new BatchStep.Await(found, TIMEOUT_MILLIS))).isEmpty();
    voted(reading());
    assertThat(end(batch, Verdict.COMMITTED)).containsExactly(answer, answer);
  }

  // ---- Forgetting.

  @Test
  void anOutcomeStaysUntilItsRequestsCannotBeSentAgain() {
    end(voted(writing()), Verdict.COMMITTED);
    var all = new BatchAnswer.Watermark(Long.MAX_VALUE, List.of(), 0);
    ledger.nowMillis += TIMEOUT_MILLIS + 2 * MemoryLedger.SKEW_MILLIS;
    assertThat(keepsAfter(all, all, all)).isTrue();
    ledger.nowMillis++;
    assertThat(keepsAfter(all, all, all)).isFalse();
  }

  @Test
  void anOutcomeStaysUntilEachVoterHasSettledIt() {
    var batch = voted(writing());
    end(batch, Verdict.COMMITTED);
    ledger.nowMillis += 10 * TIMEOUT_MILLIS;
    var settled = new BatchAnswer.Watermark(ledger.nowMillis, List.of(), 0);
    assertThat(keepsAfter(settled, settled)).isTrue();
    assertThat(keepsAfter(settled, settled, new BatchAnswer.Watermark(batch.header().keepMillis(), List.of(), 0)))
        .isTrue();
    assertThat(
        keepsAfter(settled, settled, new BatchAnswer.Watermark(ledger.nowMillis, List.of(batch.header().id()), 0)))
        .isTrue();
    assertThat(keepsAfter(settled, settled, settled)).isFalse();
  }

  @Test
  void aWatermarkExceptsLocksAndRoundsOfRecoveriesAndSyncsTheOutcomes() {
    var batch = voted(writing());
    ledger.nowMillis += 10 * TIMEOUT_MILLIS;
    assertThat(exceptions()).containsOnly(batch.header().id());
    ledger.ask(recover(batch, 1));
    end(batch, Verdict.COMMITTED);
    assertThat(exceptions()).containsOnly(batch.header().id());
    ledger.nowMillis += 10 * TIMEOUT_MILLIS;
    assertThat(exceptions()).isEmpty();
    ledger.losePower();
    assertThat(ledger.locks.matter()).isFalse();
  }

  // ---- Copies of slots.

  @Test
  void aFenceSurvivesAPowerCut() {
    long stamp = ledger.nowMillis;
    ledger.ask(fence(stamp));
    ledger.losePower();
    assertThat(prepare(writing())).isEqualTo(new BatchAnswer.Fenced(stamp));
    ledger.nowMillis++;
    voted(writing());
  }

  @Test
  void theFenceOfAClockThatIsFarAheadStopsNoBatch() {
    assertThat(ledger.ask(fence(ledger.nowMillis + 3_600_000))).isInstanceOf(StoreAnswer.Failed.class);

    voted(writing());
  }

  /** Otherwise a replica that has lost its votes would know no bound for their stamps. */
  @Test
  void aStampThatIsFurtherAheadThanClocksMayDifferGetsNoVote() {
    var batch = batch(writing());
    ledger.nowMillis -= MemoryLedger.SKEW_MILLIS + 1;
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isInstanceOf(StoreAnswer.Failed.class);
  }

  @Test
  void aFenceWaitsForThePresentLocksAndItsCopyHasOutcomesAndReplies() {
    var batch = voted(reading());
    assertThat(ledger.answers(fence(ledger.nowMillis))).isEmpty();
    var ended = (BatchAnswer.Ended) end(batch, Verdict.COMMITTED).getLast();

    var copy = new MemoryLedger();
    copy.ask(new BatchStep.Adopt(SLOT, ledger.nowMillis, ended.rows()));
    assertThat(copy.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Decided(Verdict.COMMITTED));
    ledger.nowMillis++;
    assertThat(
        copy.ask(new BatchStep.Prepare(new Batch(batch(reading()).header(), batch.keys(), batch.replies()), false)))
        .isEqualTo(new BatchAnswer.Done(batch.replies(), batch.header().places(), 0));
  }

  @Test
  void aReplicaWithANewDiskTakesNoPartInOlderBatches() {
    var batch = batch(writing());
    ledger.wholeness = Wholeness.WHOLE.forget(2, true);
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isInstanceOf(StoreAnswer.CatchingUp.class);
    assertThat(ledger.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Outside(false));
    assertThat(ledger.ask(accept(batch))).isEqualTo(new BatchAnswer.Outside(false));

    ledger.ask(new BatchStep.Adopt(SLOT, ledger.nowMillis, List.of()));
    ledger.wholeness = Wholeness.WHOLE;
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isEqualTo(new BatchAnswer.Fenced(ledger.nowMillis));
    assertThat(ledger.ask(recover(batch, 1))).isEqualTo(new BatchAnswer.Decided(Verdict.ABORTED));
  }

  @Test
  void anOwnerOfOneKeyTakesPartWhileItCopiesTheSlotOfAnother() {
    ledger.wholeness = Wholeness.WHOLE.forget(2, true);
    ledger.wholeSlot = 0;
    var it = batch(writing()).header();
    var both = new BatchHeader(it.id(), it.epoch(), it.stampMillis(), it.deadlineMillis(), it.keepMillis(),
        it.patienceMillis(),
        List.of(it.home(), new Place(0, 0, it.home().nodes())), it.voters());
    assertThat(ledger.ask(recover(Batch.of(both), 1))).isEqualTo(new BatchAnswer.Promised(false, Optional.empty()));
  }

  @Test
  void aReplicaThatHasLostOnlyRecordsAnswersARecoveryButDoesNotVote() {
    ledger.wholeness = Wholeness.WHOLE.forget(2, false);
    assertThat(prepare(writing())).isInstanceOf(StoreAnswer.CatchingUp.class);
    assertThat(ledger.ask(recover(batch(writing()), 1))).isInstanceOf(BatchAnswer.Promised.class);
  }

  // ---- Beside a replica that is unfit.

  @Test
  void anOutcomeThatMeetsAWriteStallIsRepeated() {
    var batch = voted(writing());
    long before = fingerprint();
    ledger.isStalled = true;
    assertThat(end(batch, Verdict.COMMITTED)).singleElement().isInstanceOf(StoreAnswer.Failed.class);
    ledger.isStalled = false;
    ledger.ask(new BatchStep.Review(false));
    assertThat(fingerprint()).isNotEqualTo(before);
    assertThat(ledger.locks.matter()).isFalse();
  }

  @Test
  void anOutcomeDoesNotFillADiskThatHasRefusedTheVote() {
    var batch = batch(writing());
    long before = fingerprint();
    ledger.isNearlyFull = true;
    var refusal = new StoreAnswer.Failed(StoreAnswer.Cause.DISK, "nearly full");
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isEqualTo(refusal);
    assertThat(ledger.ask(new BatchStep.End(batch.header().id(), Verdict.COMMITTED, Optional.of(batch))))
        .isEqualTo(refusal);
    assertThat(fingerprint()).isEqualTo(before);
    assertThat(ledger.hasEntries()).isFalse();
  }

  @Test
  void votesNameTheVoterWhoseWatermarkIsOverdueUntilItArrives() {
    end(voted(writing()), Verdict.COMMITTED);
    ledger.nowMillis += 60_000;
    var settled = new BatchAnswer.Watermark(ledger.nowMillis, List.of(), 0);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(keepsAfter(settled, settled)).isTrue();
    }
    assertThat(prepare(reading())).isEqualTo(new BatchAnswer.Yes(List.of(MemoryLedger.NODES.getLast())));
    keepsAfter(settled, settled, settled);
    assertThat(prepare(reading())).isEqualTo(YES);
  }

  @Test
  void aLedgerAboveItsBudgetVotesAgainWhenItHasForgotten() {
    ledger.budgetBytes = 1;
    end(voted(writing()), Verdict.COMMITTED);
    assertThat(prepare(writing())).asString().contains("the ledger of a replica has more than 1 bytes");
    ledger.nowMillis += 60_000;
    var settled = new BatchAnswer.Watermark(ledger.nowMillis, List.of(), 0);
    assertThat(keepsAfter(settled, settled, settled)).isFalse();
    voted(writing());
  }

  @Test
  void theLastWatermarkOfASilentVoterIsRelayedUnchanged() {
    var heard = new BatchAnswer.Watermark(3, List.of(4L), 5);
    keepsAfter(heard, heard);
    keepsAfter();
    var own = (BatchAnswer.Watermark) ledger.ask(new BatchStep.AskWatermark());

    assertThat(ledger.ask(new BatchStep.AskWatermark(MemoryLedger.NODES.subList(1, 3))))
        .isEqualTo(new BatchAnswer.Watermarks(own, Map.of(MemoryLedger.NODES.get(1), heard)));
  }

  @Test
  void withoutAConfirmedTimeNothingIsForgotten() {
    end(voted(writing()), Verdict.COMMITTED);
    ledger.nowMillis += 3_600_000;
    ledger.isConfirmed = false;
    var settled = new BatchAnswer.Watermark(ledger.nowMillis, List.of(), 0);
    assertThat(keepsAfter(settled, settled, settled)).isTrue();
    assertThat(ledger.ask(new BatchStep.AskWatermark())).isEqualTo(new BatchAnswer.Watermark(0, List.of(), 0));
  }

  @Test
  void aScanNamesALockThatEndsWhileItRuns() {
    var batch = voted(writing());
    List<StoreStep> scan = List.of(new StoreStep.Scan(0, SlotRange.ALL, ScanPoint.START, 10));
    var answers = ledger.locks.around(scan, () -> {
      var without = ledger.perform(scan);
      end(batch, Verdict.COMMITTED);
      return without;
    }, ledger.now());
    assertThat(((StoreAnswer.Locked) answers.getFirst()).batches()).containsExactly(batch.header().id());
  }

  @Test
  void aStepBesideALedgerThatIsNotLoadedWaitsForAllItsLocks() {
    ledger.locks.onLoaded(false);
    var locked = (StoreAnswer.Locked) ledger.locks.beside(new StoreStep.Fetch(KEY, 0), YES, ledger.now());
    ledger.locks.onLoaded(true);
    var batch = voted(writing());
    assertThat(ledger.answers(new BatchStep.Await(locked.batches(), TIMEOUT_MILLIS))).isEmpty();
    assertThat(end(batch, Verdict.COMMITTED)).hasSize(2);
  }

  private long fingerprint() {
    return Summary.NONE.fingerprint(KEY, ledger.records.records().getOrDefault(KEY, StoredRecord.EMPTY));
  }

  private KeyPart reading() {
    return new KeyPart(KEY, fingerprint(), KEY.slot(), StoredRecord.EMPTY);
  }

  private KeyPart writing() {
    return new KeyPart(KEY, fingerprint(), KEY.slot(),
        StoredRecord.EMPTY.replacedBy(Content.of(Bytes.of("ordered")), VersionVector.EMPTY, new Dot(Dot.BATCHES, 1)));
  }

  private static StoreStep put() {
    return new StoreStep.Put(KEY, Content.of(Bytes.of("plain")), Causality.BLIND, 0);
  }

  private void setPlainly() {
    ledger.perform(List.of(put()));
  }

  private Batch batch(KeyPart part) {
    long deadline = ledger.nowMillis + TIMEOUT_MILLIS;
    var place = new Place(KEY.slot(), 0, new PreferenceList(MemoryLedger.NODES));
    return new Batch(
        new BatchHeader(++ids, 1, ledger.nowMillis, deadline, deadline, 150, List.of(place), MemoryLedger.NODES),
        List.of(part), List.of(KeptReply.of(ids, Bytes.of("reply"))));
  }

  private StoreAnswer prepare(KeyPart part) {
    return ledger.ask(new BatchStep.Prepare(batch(part), false));
  }

  private Batch voted(KeyPart part) {
    var batch = batch(part);
    assertThat(ledger.ask(new BatchStep.Prepare(batch, false))).isEqualTo(YES);
    return batch;
  }

  private List<StoreAnswer> end(Batch batch, Verdict verdict) {
    return ledger.answers(new BatchStep.End(batch.header().id(), verdict, Optional.empty()));
  }

  private BatchStep recover(Batch batch, long ballot) {
    return new BatchStep.Recover(batch.header(), ballot, ledger.nowMillis + TIMEOUT_MILLIS);
  }

  private static BatchStep accept(Batch batch) {
    return new BatchStep.Accept(batch.header(), COMMIT, batch.header().keepMillis());
  }

  private static BatchStep fence(long stampMillis) {
    return new BatchStep.Fence(SLOT, stampMillis, OptionalLong.empty());
  }

  private static Conflict.Kind conflict(StoreAnswer answer) {
    return ((BatchAnswer.Conflicting) answer).conflicts().getFirst().kind();
  }

  private List<Long> exceptions() {
    return ((BatchAnswer.Watermark) ledger.ask(new BatchStep.AskWatermark())).exceptions();
  }

  /** @param watermarks of the first voters */
  private boolean keepsAfter(BatchAnswer.Watermark... watermarks) {
    var byVoter = new TreeMap<NodeId, BatchAnswer.Watermark>();
    for (int i = 0; i < watermarks.length; i++) {
      byVoter.put(MemoryLedger.NODES.get(i), watermarks[i]);
    }
    ledger.ask(new BatchStep.Forget(byVoter));
    return ledger.hasEntries();
  }
}
