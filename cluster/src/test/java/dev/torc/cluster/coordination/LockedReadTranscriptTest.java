package dev.torc.cluster.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.change.Age;
import dev.torc.cluster.change.KeyLock;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.change.TransactionId;
import dev.torc.cluster.effect.Effect.Event;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Outcome.Reason;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.ring.TopologyMember.Standing;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.Unsettled;
import dev.torc.cluster.topology.OperatorChange;
import dev.torc.cluster.topology.TopologyExamples;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.command.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An ordinary read of a key that a transaction has locked. One of two replicas reports the lock. */
class LockedReadTranscriptTest extends Transcript {
  private static final StoredRecord OLD = record("old", 7, 5);
  private static final Dot DOT = new Dot(8, 9);
  private static final KeyLock LOCK = new KeyLock(new TransactionId(8, 1), new Register(KEY, 0), Long.MAX_VALUE,
      Optional.of(new KeyLock.Stamp(DOT, OLD.version(), Age.OLDEST)));
  private static final StoreAnswer LOCKED = new StoreAnswer.HeldUnsettled(held(OLD), new Unsettled(List.of(LOCK)));
  private static final StoreAnswer HOLDS = new StoreAnswer.Confirmed(true);
  private static final StoreAnswer HOLDS_NOT = new StoreAnswer.Confirmed(false);

  @BeforeEach
  void allNodesAreUpgraded() {
    coordinator.onFormat(Format.CURRENT);
  }

  private void readLocked(Level level) {
    says(ask(read(level)), store(1, new StoreStep.Fetch(KEY, StoreStep.Fetch.NO_LIMIT, true)),
        send(B, 2, new StoreStep.Fetch(KEY, LARGE, true)));
    stores(1, LOCKED);
    assertThat(answers(2, held(OLD))).as("questions to the three acceptors").hasSize(3);
  }

  @Test
  void itIsAnsweredAsSoonAsAMajorityHoldsTheLockOfThePrimaryKey() {
    readLocked(Level.QUORUM);
    says(answers(4, HOLDS));
    says(answers(5, HOLDS), reply(found(OLD)));
    answers(6, HOLDS);
    nothingIsOpen();
  }

  @Test
  void itAsksAgainIfTheTransactionHasEnded() {
    readLocked(Level.QUORUM);
    answers(4, HOLDS_NOT);
    assertThat(answers(5, HOLDS_NOT)).as("fetches").hasSize(2);
    var written = OLD.update(OLD.version(), DOT, record("new", 8, 9).latest().orElseThrow().content());
    stores(8, held(written));
    answers(9, held(written));
    nothingIsOpen();
  }

  @Test
  void aLockDoesNotMatterIfAnotherReplicaHasTheWrite() {
    var written = new StoredRecord(VersionVector.of(DOT).merge(OLD.version()), record("new", 8, 9).siblings());
    ask(read(Level.QUORUM));
    stores(1, LOCKED);
    says(answers(2, held(written)), announce(Event.REPAIRED_BEFORE_ANSWER),
        store(3, merge(written)));
  }

  @Test
  void withoutAnAnswerAboutTheTransactionOnlySloppyIsAnswered() {
    readLocked(Level.SLOPPY);
    assertThat(afterMillis(LATE + 8)).as("fetches").hasSize(2);
    assertThat(timeOut()).contains(reply(new Outcome.Found(OLD, 2, Outcome.Found.UNKNOWN_AGE)));
    nothingIsOpen();
  }

  @Test
  void aSloppyReadKeepsItsAnswersIfItsSlotMovesMeanwhile() {
    var before = ringWhereSelfIs(0);
    var after = Ring.of(TopologyExamples.settled(
        new OperatorChange.Stand(SELF, Standing.OUT).on(Topology.first(before)).orElseThrow()), before);
    coordinator = coordinator(before, 100, B, C, D, E);
    allNodesAreUpgraded();
    ask(read(Level.SLOPPY));
    stores(1, LOCKED);
    answers(2, held(OLD));
    answers(4, HOLDS_NOT);
    answers(5, HOLDS_NOT);
    coordinator.onRing(after, now);
    assertThat(answers(9, new StoreAnswer.Moved(after.epoch()))).as("fetches").hasSize(2);
    assertThat(timeOut()).contains(reply(new Outcome.Found(OLD, 2, Outcome.Found.UNKNOWN_AGE)));
  }

  /** A fallback reports no locks, so the first round may have missed one. */
  @Test
  void anAnswerHasNoKnownAgeIfAFallbackCompletedTheFirstRound() {
    var ring = ringWhereSelfIs(0);
    var replicas = ring.preferenceList(KEY.slot()).nodes();
    coordinator = coordinator(ring, 100, Stream.of(B, C, D, E).filter(it -> !replicas.contains(it))
        .toArray(NodeId[]::new));
    allNodesAreUpgraded();
    ask(read(Level.SLOPPY));
    replicas.subList(1, 3).forEach(coordinator::onPeerUp);
    stores(1, LOCKED);
    assertThat(answers(2, held(StoredRecord.EMPTY))).as("questions to the three acceptors").hasSize(3);
    answers(4, HOLDS_NOT);
    assertThat(answers(5, HOLDS_NOT)).as("fetches").hasSize(2);
    stores(8, held(OLD));
    says(answers(9, held(OLD)), reply(new Outcome.Found(OLD, 2, Outcome.Found.UNKNOWN_AGE)));
  }

  @Test
  void withoutAnAnswerAboutTheTransactionAQuorumIsRefused() {
    readLocked(Level.QUORUM);
    assertThat(afterMillis(LATE + 8)).as("fetches").hasSize(2);
    assertThat(timeOut()).contains(reply(new Outcome.Refused(Reason.CONTENTION,
        "read level quorum: a transaction has locked the key, and the replicas of its first key did not answer in time "
            + "whether it has ended")));
    nothingIsOpen();
  }
}
