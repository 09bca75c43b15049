package dev.torc.cluster.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreAnswer.Before;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteTranscriptTest extends Transcript {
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
  void aWriteThatALaterRankHidesIsNotMadeAgain() {
    ask(write("v", Level.QUORUM));
    stores(1, stored(MINE));

    says(answers(2, new StoreAnswer.Merged(new Before(HLC + 7, 8, false))), reply(written(MINE)));
    says(answers(3, merged()));
    nothingIsOpen();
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
    ask(new Request.Write(KEY, Content.of(Bytes.of("v".repeat(1_000_000))), false, AFTER_NOTHING,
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
    ask(new Request.Write(KEY, Content.TOMBSTONE, false, AFTER_NOTHING, Asked.terms(Level.QUORUM)));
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
    ask(new Request.Write(KEY, Content.TOMBSTONE, false, AFTER_NOTHING, Asked.terms(Level.QUORUM)));
    var dot = MINE.latest().orElseThrow().dot();
    stores(1, new StoreAnswer.Stored(dot, MINE,
        new Before(5, ownBatchHlc == 0 ? 9 : Dot.BATCHES, !isLive, false, ownBatchHlc)));
    says(answers(2, new StoreAnswer.Merged(new Before(5, Dot.BATCHES, isLive, false, 7))),
        reply(new Outcome.Written(dot, isLive, Context.of(MINE.version()), 2)));
  }

  @Test
  void anOlderValueBehindATombstoneDidNotExist() {
    ask(new Request.Write(KEY, Content.TOMBSTONE, false, AFTER_NOTHING, Asked.terms(Level.QUORUM)));
    var dot = MINE.latest().orElseThrow().dot();
    stores(1, new StoreAnswer.Stored(dot, MINE, new Before(5, 9, false)));
    says(answers(2, new StoreAnswer.Merged(new Before(4, 8, true))),
        reply(new Outcome.Written(dot, false, Context.of(MINE.version()), 2)));
  }
}
