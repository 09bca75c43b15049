package dev.torc.cluster.coordination.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.coordinator.Transcript;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.Asked;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.storage.ReadStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreAnswer.Before;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.Causality;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteTranscriptTest extends Transcript {
  private static final Outcome UNCOVERED = new Outcome.Uncertain(
      "the write may have left a collection beside it, and was not repeated");
  private static final long HLC = 5 << 16;
  private static final StoredRecord MINE = record("v", 9, HLC);

  @Test
  void theOwnReplicaStampsTheOthersMergeAndTheQuorumAnswers() {
    says(ask(write("v", Level.QUORUM)), store(1, put("v")));
    says(stores(1, stored(MINE)), send(others(0), 2, HLC, merge(MINE)), send(others(1), 3, HLC, merge(MINE)));
    says(answers(2, merged()), reply(written(MINE)));
    says(answers(3, merged()));
    nothingIsOpen();
  }

  @Test
  void aCopyIsAwaitedOnlyUntilTheWriteIsAnswered() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    assertThat(coordinator.isAwaited(FIRST + 3)).isTrue();
    answers(2, merged());
    assertThat(coordinator.isAwaited(FIRST + 3)).isFalse();
    assertThat(coordinator.open()).isOne();
  }

  @Test
  void aSecondAckFromOneReplicaDoesNotCount() {
    ask(write("v", Level.ALL));
    stores(1, stored(MINE));
    says(answers(2, merged()));
    says(answers(2, merged()));
    says(answers(3, merged()), reply(written(MINE, 3)));
  }

  @Test
  void oneIsAnsweredByTheOwnReplicaAloneButSentToAll() {
    ask(write("v", Level.ONE));
    says(stores(1, stored(MINE)), send(others(0), 2, HLC, merge(MINE)), send(others(1), 3, HLC, merge(MINE)),
        reply(written(MINE, 1)));
    says(answers(2, merged()));
    says(answers(3, merged()));
    nothingIsOpen();
  }

  @Test
  void aWriteBelowAnOlderValuesTimeIsMadeAgainOnce() {
    var above = record("v", 9, HLC + 8);
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    says(answers(2, merged(HLC + 7)), announce(Effect.Event.WRITTEN_ABOVE), store(4, putAbove(HLC + 7)));
    says(answers(3, merged(HLC + 9)));
    says(stores(4, stored(above)), send(others(0), 5, HLC + 8, merge(above)),
        send(others(1), 6, HLC + 8, merge(above)));
    says(answers(6, merged(HLC + 9)), reply(new Outcome.Written(new Dot(9, HLC + 8), true,
        Context.of(above.version()), 2)));
    answers(5, merged());
    nothingIsOpen();
  }

  /** The older value is hidden only when a quorum has the later write. */
  @Test
  void aReplacedWriteIsNotMadeAgainButTheLaterOneGoesToAll() {
    var later = then(MINE, "w", 9, HLC + 8);
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    says(stores(4, held(later)), send(others(0), 5, HLC, merge(later)), send(others(1), 6, HLC, merge(later)));
    says(answers(6, merged(HLC + 9)),
        reply(new Outcome.Written(new Dot(9, HLC), true, Context.of(MINE.version()), 2)));
    answers(5, merged());
    nothingIsOpen();
  }

  /** The hiding write has the actor 8. At equal ranks, reads return the write of the greater actor. */
  @ParameterizedTest
  @CsvSource({"10, true", "9, true", "7, false"})
  void theActorDecidesWhetherAReplacementOfEqualRankIsHidden(long actor, boolean isAbove) {
    var present = then(MINE, "w", actor, HLC + 7).merge(record("hiding", 8, HLC + 7));
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    assertThat(stores(4, held(present))).isEqualTo(isAbove
        ? List.of(send(others(0), 5, HLC, merge(present)), send(others(1), 6, HLC, merge(present)))
        : List.of(store(5, new StoreStep.Put(KEY, Content.of(Bytes.of("v")), Causality.BLIND, HLC)
            .above(new StoreStep.Hidden(new Dot(9, HLC), HLC + 7, StoreStep.Hidden.Despite.STRINGS)))));
  }

  private static Request.Write plainWrite() {
    return new Request.Write(KEY, Content.of(Bytes.of("v")), false, Causality.BLIND, Asked.terms(Level.QUORUM),
        Request.Write.NO_LINE, List.of(), true);
  }

  private void hidePlainWrite() {
    ask(plainWrite());
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
  }

  @Test
  void aPlainWriteIsMadeAgainIfAHiddenWriteOfAnotherCoordinatorHasReplacedIt() {
    hidePlainWrite();
    says(stores(4, held(then(MINE, "w", 9, HLC + 1))),
        store(5, new StoreStep.Put(KEY, Content.of(Bytes.of("v")), Causality.BLIND, HLC)
            .above(new StoreStep.Hidden(new Dot(9, HLC), HLC + 7, StoreStep.Hidden.Despite.STRINGS))));
  }

  @Test
  void aCoverReadsAgainIfACountHasArrivedBeforeItsWrite() {
    ask(plainWrite());
    stores(1, stored(MINE));
    answers(2, new StoreAnswer.Merged(new Before(HLC - 1, 8, true, true)));
    stores(6, held(MINE));
    answers(7, held(MINE));
    stores(9, new StoreAnswer.Failed(StoreAnswer.Cause.BAD_CONTEXT, "the key is a counter"));
    stores(11, held(MINE));
    assertThat(answers(12, held(MINE))).singleElement().asString().contains("Put[");
  }

  /** That write has a context, but its client has sent none. */
  @Test
  void theWriteThatCoversACollectionIsMadeAgainLikeAPlainOne() {
    var second = then(MINE, "v", 9, HLC + 1);
    ask(plainWrite());
    stores(1, stored(MINE));
    answers(2, new StoreAnswer.Merged(new Before(HLC - 1, 8, true, true)));
    stores(6, held(MINE));
    answers(7, held(MINE));
    stores(9, stored(second));
    answers(10, merged(HLC + 7));
    var hidden = new StoreStep.Hidden(new Dot(9, HLC + 1), HLC + 7, StoreStep.Hidden.Despite.STRINGS);
    says(stores(12, held(then(second, "w", 9, HLC + 2))),
        store(13, new StoreStep.Put(KEY, Content.of(Bytes.of("v")), Causality.BLIND, HLC + 1).above(hidden)));
  }

  private void leaveCollectionBeforeALaterSet(Level level) {
    ask(plainWrite());
    stores(1, stored(MINE));
    answers(2, new StoreAnswer.Merged(new Before(HLC - 1, 8, true, true)));
    ask(write("w", level));
    stores(6, held(MINE));
    says(answers(7, held(MINE)));
  }

  @Test
  void aWriteThatLeftACollectionWaitsForALaterSetOfItsCoordinator() {
    leaveCollectionBeforeALaterSet(Level.QUORUM);
    says(afterMillis(10));
    stores(9, stored(then(MINE, "w", 9, HLC + 1)));
    answers(10, merged());
    assertThat(afterMillis(10))
        .contains(reply(new Outcome.Written(new Dot(9, HLC), true, Context.of(MINE.version()), 2)));
  }

  @Test
  void itIsUncertainIfThatSetHasAnotherLevel() {
    leaveCollectionBeforeALaterSet(Level.ONE);
    stores(9, stored(then(MINE, "w", 9, HLC + 1)));
    assertThat(afterMillis(10)).contains(reply(UNCOVERED));
  }

  @Test
  void itIsUncertainIfThatSetFails() {
    leaveCollectionBeforeALaterSet(Level.QUORUM);
    assertThat(timeOut()).contains(reply(UNCOVERED));
    nothingIsOpen();
  }

  @Test
  void aPlainWriteIsNotMadeAgainIfABatchMayHaveConsumedIt() {
    hidePlainWrite();
    says(stores(4, held(then(then(MINE, "b", Dot.BATCHES, HLC + 1), "w", 9, HLC + 2))));
  }

  @Test
  void aPlainWriteIsNotMadeAgainAboveItsDeletion() {
    hidePlainWrite();
    says(stores(4, held(MINE.update(MINE.version(), new Dot(9, HLC + 1), Content.TOMBSTONE))));
  }

  @Test
  void aPlainWriteIsNotMadeAgainAboveALaterOneOfItsCoordinator() {
    hidePlainWrite();
    ask(write("w", Level.QUORUM));
    says(stores(4, held(then(MINE, "w", 9, HLC + 1))));
  }

  @Test
  void aDeletionWaitsUntilTheWriteThatReplacedItIsAboveTheOlderValue() {
    var hidden = then(MINE, "w", 9, HLC + 1);
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    says(stores(4, held(hidden)));
    says(afterMillis(LATE + 8), store(5, new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, HLC)
        .above(new StoreStep.Hidden(new Dot(9, HLC), HLC + 7))));
    says(stores(5, held(hidden)));
    assertThat(timeOut()).contains(reply(new Outcome.Uncertain(
        "an older value with a later time hides the write, and the write was not repeated in 1000 ms")));
    nothingIsOpen();
  }

  private StoredRecord hideReplacedDeletion() {
    var present = then(MINE, "w", 9, HLC + 1).merge(record("hiding", 8, HLC + 7));
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    says(stores(4, held(present)));
    return present;
  }

  @Test
  void aValueThatAQuorumLackedIsConcurrentAndMayHideADeletion() {
    var present = hideReplacedDeletion();
    answers(3, merged(HLC + 6));
    says(stores(5, held(present)), send(others(0), 6, HLC, merge(present)), send(others(1), 7, HLC, merge(present)));
    says(answers(6, merged(HLC + 7)),
        reply(new Outcome.Written(new Dot(9, HLC), true, Context.of(MINE.version()), 2)));
    answers(7, merged());
    nothingIsOpen();
  }

  /** The value of a batch may have superseded the hiding one, although its rank is lower. */
  @ParameterizedTest
  @CsvSource({"7, false", "6, true"})
  void aDeletionWaitsIfEachQuorumMayHaveHadThatValue(long rank, boolean isOfBatch) {
    var present = hideReplacedDeletion();
    answers(3, new StoreAnswer.Merged(new Before(HLC + rank, isOfBatch ? Dot.BATCHES : 8, true)));
    says(stores(5, held(present)));
  }

  @Test
  void aLateFailureOfTheFirstDotDoesNotEndTheRepetition() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    says(answers(3, failed(StoreAnswer.Cause.DISK, "full")));
  }

  @Test
  void aWriteThatStaysHiddenIsUncertain() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    says(stores(4, failed(StoreAnswer.Cause.DISK, "full")),
        reply(new Outcome.Uncertain(
            "an older value with a later time hides the write, and the write was not repeated: full")),
        send(others(0), 5, HLC, merge(MINE)), send(others(1), 6, HLC, merge(MINE)));
    answers(5, merged());
    answers(6, merged());
    nothingIsOpen();
    ask(write("v", Level.QUORUM));
    stores(8, stored(MINE));
    answers(9, merged(HLC + 7));
    assertThat(timeOut()).contains(reply(new Outcome.Uncertain(
        "an older value with a later time hides the write, and the write was not repeated in 1000 ms")));
    nothingIsOpen();
  }

  @Test
  void aValueWithAnExpiryIsUncertainIfACollectionMayStayBesideIt() {
    ask(Asked.write(KEY, Content.of(Bytes.of("v"), now.wallMillis() + 60_000), Level.QUORUM));
    stores(1, stored(MINE));
    answers(2, merged(HLC + 7));
    stores(4, stored(record("v", 9, HLC + 8)));
    var effects = new ArrayList<>(answers(5, new StoreAnswer.Merged(new Before(HLC, 8, true, true))));
    for (int call = 7; call <= 12; call++) {
      effects.addAll(answers(call, failed(StoreAnswer.Cause.DISK, "full")));
    }
    assertThat(effects).contains(reply(UNCOVERED));
  }

  @Test
  void belowAQuorumAWriteIsNeverMadeAgain() {
    ask(write("v", Level.ONE));
    stores(1, stored(MINE));
    says(answers(2, merged(HLC + 7)));
    says(answers(3, merged(HLC + 7)));
    nothingIsOpen();
  }

  private static StoreAnswer merged(long hlcBefore) {
    return new StoreAnswer.Merged(new Before(hlcBefore, 8, true));
  }

  private static StoreStep putAbove(long behindHlc) {
    return new StoreStep.Put(KEY, Content.of(Bytes.of("v")), Causality.BLIND, HLC)
        .above(new StoreStep.Hidden(new Dot(9, HLC), behindHlc));
  }

  @Test
  void aLevelAboveTheLiveReplicasIsRefusedBeforeAnythingIsSent() {
    coordinator = coordinator(THREE, 100, B);
    says(ask(write("v", Level.ALL)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level all needs 3 of the key's 3 replicas, 2 can be reached")));
    coordinator = coordinator(THREE, 100);
    says(ask(write("v", Level.QUORUM)), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level quorum needs 2 of the key's 3 replicas, 1 can be reached")));
    coordinator = coordinator(THREE, 100, B, C);
    coordinator = coordinator(ring(3, SELF, B), 100, B);
    says(ask(write("v", new Level.Count(3))), reply(new Outcome.Refused(Reason.WRITE_LEVEL,
        "write level 3 needs 3 of the key's 2 replicas, 2 can be reached")));
    nothingIsOpen();
  }

  @Test
  void withoutAFallbackTheCoordinatorHoldsTheHint() {
    coordinator = coordinator(THREE, 100, B);
    ask(write("v", Level.QUORUM));
    says(stores(1, stored(MINE)), send(B, 2, HLC, merge(MINE)), store(3, keep(C, MINE)));
    says(answers(2, merged()), reply(written(MINE)));
    says(stores(3, merged()));
    nothingIsOpen();
  }

  @Test
  void aStampedWriteWithoutEnoughAcknowledgementsIsUncertain() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    says(undelivered(2), store(4, keep(others(0), MINE)));
    says(stores(4, merged()));
    says(answers(3, failed(StoreAnswer.Cause.DISK, "full")), store(5, keep(others(1), MINE)),
        reply(new Outcome.Uncertain(
            "1 of 2 acknowledged, the write may be applied; the disk of a replica takes no writes: full")));
    says(stores(5, merged()));
    nothingIsOpen();
  }

  @Test
  void whatIsNotAcknowledgedInTimeIsUncertain() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));
    says(afterMillis(508), store(4, keep(others(0), MINE)), store(5, keep(others(1), MINE)));
    says(timeOut(), reply(new Outcome.Uncertain("1 of 2 acknowledged in 1000 ms, the write may be applied")));
    says(answers(2, merged()));
    nothingIsOpen();
  }

  @Test
  void aLargeValueIsGivenTheTimeOfItsBytes() {
    coordinator = coordinator(THREE, 2_500L, B, C);
    ask(write("v".repeat(1_000_000), Level.QUORUM));
    says(timeOut());
    says(timeOut(), reply(new Outcome.Uncertain("0 of 2 acknowledged in 2000 ms, the write may be applied")));
    ask(write("v".repeat(10_000_000), Level.QUORUM));
    says(afterMillis(2_400));
    says(afterMillis(108), reply(new Outcome.Uncertain("0 of 2 acknowledged in 2500 ms, the write may be applied")));
  }

  @Test
  void aClientThatSaysHowLongItWaitsIsAnsweredByThen() {
    coordinator = coordinator(THREE, 60_000L, B, C);
    ask(new Request.Write(KEY, Content.of(Bytes.of("v".repeat(1_000_000))), false, Causality.BLIND,
        new Terms(Level.QUORUM, 0, 100)));
    says(afterMillis(108), reply(new Outcome.Uncertain("0 of 2 acknowledged in 100 ms, the write may be applied")));
  }

  @Test
  void aWriteThatTheOwnStoreDoesNotAnswerIsUncertain() {
    ask(write("v", Level.QUORUM));
    says(timeOut(), reply(new Outcome.Uncertain("0 of 2 acknowledged in 1000 ms, the write may be applied")));
    says(stores(1, stored(MINE)));
    nothingIsOpen();
  }

  @Test
  void whatTheOwnStoreRefusesIsRefused() {
    ask(write("v", Level.QUORUM));
    says(stores(1, failed(StoreAnswer.Cause.BAD_CONTEXT, "no")),
        reply(new Outcome.Refused(Reason.BAD_CONTEXT, "no")));
    nothingIsOpen();
  }

  @Test
  void aFullDiskHandsTheWriteToAnotherReplica() {
    ask(write("v", Level.QUORUM));
    says(stores(1, failed(StoreAnswer.Cause.DISK, "full")), forward(others(0), 3, write("v", Level.QUORUM)));
    says(forwarded(3, written(MINE)), reply(written(MINE)));
    nothingIsOpen();
  }

  @Test
  void withoutAnotherReplicaAFullDiskRefusesTheWrite() {
    ask(write("v", Level.QUORUM));
    stores(1, failed(StoreAnswer.Cause.DISK, "full"));
    says(undelivered(3), forward(others(1), 4, write("v", Level.QUORUM)));
    says(undelivered(4), reply(new Outcome.Refused(Reason.DISK, "full")));
    nothingIsOpen();
  }

  @Test
  void aWriteWhoseCommitFailedIsUncertain() {
    ask(write("v", Level.QUORUM));
    says(stores(1, failed(StoreAnswer.Cause.COMMIT, "no space left")), reply(new Outcome.Uncertain(
        "the disk failed during the write, which may be applied: no space left")));
  }

  @Test
  void aBrokenConnectionFailsWhatWasAskedThroughIt() {
    ask(write("v", Level.ALL));
    stores(1, stored(MINE));
    says(coordinator.onPeerDown(B, now), store(4, keep(B, MINE)),
        reply(new Outcome.Uncertain("1 of 3 acknowledged, the write may be applied")));
    says(answers(others(0).equals(B) ? 3 : 2, merged()));
    says(stores(4, failed(StoreAnswer.Cause.DISK, "full")));
    nothingIsOpen();
  }

  @Test
  void theLatestEarlierValueDecidesWhetherTheKeyExisted() {
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    var deleted = NOTHING.update(NOTHING.version(), MINE.latest().orElseThrow().dot(), Content.TOMBSTONE);
    var dot = deleted.latest().orElseThrow().dot();
    stores(1, new StoreAnswer.Stored(dot, deleted, new Before(3, 9, false)));
    says(answers(2, new StoreAnswer.Merged(new Before(4, 8, true))),
        reply(new Outcome.Written(dot, true, Context.of(deleted.version()), 2)));
  }

  /** The own store lacks the last batch, which has inherited the rank. */
  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "6, true", "6, false"})
  void atEqualRanksTheLatestBatchDecidesWhetherTheKeyExisted(long ownBatchHlc, boolean isLive) {
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    var dot = MINE.latest().orElseThrow().dot();
    stores(1, new StoreAnswer.Stored(dot, MINE,
        new Before(5, ownBatchHlc == 0 ? 9 : Dot.BATCHES, !isLive, false, ownBatchHlc)));
    says(answers(2, new StoreAnswer.Merged(new Before(5, Dot.BATCHES, isLive, false, 7))),
        reply(new Outcome.Written(dot, isLive, Context.of(MINE.version()), 2)));
  }

  @Test
  void anOlderValueBehindATombstoneDidNotExist() {
    ask(Asked.write(KEY, Content.TOMBSTONE, Level.QUORUM));
    var dot = MINE.latest().orElseThrow().dot();
    stores(1, new StoreAnswer.Stored(dot, MINE, new Before(5, 9, false)));
    says(answers(2, new StoreAnswer.Merged(new Before(4, 8, true))),
        reply(new Outcome.Written(dot, false, Context.of(MINE.version()), 2)));
  }

  @Test
  void theExpiryThatIsKeptIsReadAtAQuorum() {
    var value = Content.of(Bytes.of("v"));
    long expiry = now.wallMillis() + 60_000;
    var old = NOTHING.update(NOTHING.version(), MINE.latest().orElseThrow().dot(), Content.of(Bytes.of("o"), expiry));
    says(ask(new Request.Write(KEY, value, true, Causality.BLIND, Asked.terms(Level.QUORUM))),
        store(2, outlining(fetch())),
        send(others(0), 3, outlining(fetchIfSmall())));
    stores(2, held(old));
    var kept = new StoreStep.Put(KEY, Content.of(Bytes.of("v"), expiry), Causality.BLIND, 0);
    says(answers(3, held(old)), store(5, kept));
    assertThat(coordinator.open()).isEqualTo(1);
  }

  @Test
  void withoutAReadQuorumNoExpiryIsKeptAndNothingWritten() {
    ask(new Request.Write(KEY, Content.of(Bytes.of("v")), true, Causality.BLIND, Asked.terms(Level.QUORUM)));
    says(timeOut(), announce(Effect.Event.ASKED_MORE), send(others(1), 4, outlining(fetchIfSmall())),
        reply(new Outcome.Refused(Reason.READ_LEVEL,
            "read level quorum needs 2 replicas, 0 answered in 1000 ms")));
    nothingIsOpen();
  }

  private static StoreStep outlining(StoreStep read) {
    return ((ReadStep) read).outlining(16_384);
  }
}
