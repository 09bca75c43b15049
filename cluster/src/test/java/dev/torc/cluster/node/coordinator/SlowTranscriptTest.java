package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.link.PeerEstimates;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.Effect.Event;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replicas that are up but slow. */
class SlowTranscriptTest extends Transcript {
  private static final int ENOUGH = 320;
  private static final StoredRecord HELD = record("held", 9, 1);
  private static final List<NodeId> OTHERS = THREE.preferenceList(KEY.slot()).nodes().stream()
      .filter(node -> !node.equals(SELF)).toList();
  private static final NodeId SECOND = OTHERS.get(0);
  private static final NodeId THIRD = OTHERS.get(1);
  /** The next free id. Each operation's own id is its first one. */
  private long nextId;

  @Test
  void aSilentReplicaIsAskedLast() {
    sleeps();
    says(ask(read(Level.QUORUM)), announce(Event.SLOW_PASSED_OVER), store(5, fetch()), send(THIRD, 6, fetchIfSmall()));
  }

  @Test
  void aReplicaThatAnswersLateIsAskedLast() {
    sleeps();
    answers(2, held(HELD));
    says(ask(read(Level.QUORUM)), announce(Event.SLOW_PASSED_OVER), store(5, fetch()), send(THIRD, 6, fetchIfSmall()));
  }

  @Test
  void aSlowReplicaIsAskedIfTheLevelNeedsAll() {
    sleeps();
    says(ask(read(Level.ALL)), announce(Event.SLOW_PASSED_OVER), store(5, fetch()), send(THIRD, 6, fetchIfSmall()),
        send(SECOND, 7, fetchIfSmall()));
  }

  @Test
  void fourQuickAnswersEndASlowPeriod() {
    sleeps();
    answers(2, held(HELD));
    for (int i = 0; i < 3; i++) {
      readAll();
    }
    says(ask(read(Level.QUORUM)), announce(Event.SLOW_PASSED_OVER), store(nextId + 1, fetch()),
        send(THIRD, nextId + 2, fetchIfSmall()));
    nextId += 3;
    readAll();
    says(ask(readTwo()), store(nextId + 1, fetch()), send(SECOND, nextId + 2, fetchIfSmall()));
  }

  @Test
  void thisNodeItselfIsAskedLastWhenItsDiskIsSlow() {
    ask(read(Level.QUORUM));
    answers(2, held(HELD));
    says(afterMillis(LATE + 8), announce(Event.ASKED_MORE), send(THIRD, 3, fetchIfSmall()));
    answers(3, held(HELD));
    says(ask(read(Level.QUORUM)), announce(Event.SLOW_PASSED_OVER), send(SECOND, 5, fetch()),
        send(THIRD, 6, fetchIfSmall()));
  }

  @Test
  void aWriteIsStampedByAnotherReplicaWhileThisNodesOwnDiskIsSlow() {
    ownDiskSleeps();

    assertThat(asked(ask(write("v", Level.QUORUM)))).containsExactly(SECOND, THIRD);
  }

  @Test
  void oneLateAnswerOfItsOwnDiskDoesNotMakeANodeBorrowButTwoDo() {
    performsLateForPeer(0);
    says(ask(write("v", Level.ALL)), store(2, put("v")));
    stores(2, failed(StoreAnswer.Cause.BAD_CONTEXT, "no"));
    performsLateForPeer(4);
    assertThat(asked(ask(write("v", Level.ONE)))).containsExactly(SECOND);
  }

  private void performsLateForPeer(long id) {
    performsForPeer(id);
    afterMillis(LATE + 8);
    stores(id, merged());
  }

  @Test
  void whereAllAreSlowThisNodeComesFirst() {
    coordinator = coordinator(THREE, 100, SECOND);
    ask(read(Level.QUORUM));
    afterMillis(LATE + 8);
    says(ask(write("v", Level.QUORUM)), store(4, put("v")));
  }

  @Test
  void writesOfPeersMeasureTheOwnDisk() {
    performsForPeer(0);
    performsForPeer(1);
    afterMillis(LATE + 8);
    assertThat(asked(ask(write("v", Level.ONE)))).containsExactly(SECOND);
    answers(4, failed(StoreAnswer.Cause.BUSY, "busy"));
    stores(0, merged());
    stores(1, merged());

    for (int i = 0; i < 4; i++) {
      assertThat(coordinator.estimates().isSlow(SELF, now)).isTrue();
      performsForPeer(6 + i);
      stores(6 + i, merged());
    }
    assertThat(coordinator.estimates().isSlow(SELF, now)).isFalse();
  }

  @Test
  void aPausedNodeCountsNoReplicaAsSlow() {
    ask(read(Level.QUORUM));
    now = now.plus(PeerEstimates.PAUSED_MILLIS + 1);
    stores(1, held(HELD));
    answers(2, held(HELD));
    says(ask(read(Level.QUORUM)), store(4, fetch()), send(SECOND, 5, fetchIfSmall()));
  }

  @Test
  void aReplicaBeyondItsUsualLatencyIsReplaced() {
    for (int i = 0; i < ENOUGH; i++) {
      readAll();
    }
    ask(read(Level.QUORUM));
    stores(nextId + 1, held(HELD));
    says(afterMillis(PeerEstimates.SOONEST_MILLIS + 8), announce(Event.ASKED_MORE),
        send(THIRD, nextId + 3, fetchIfSmall()));
  }

  @Test
  void aLateNearReplicaIsReplacedBeforeAFarOneWouldBe() {
    for (int i = 0; i < ENOUGH; i++) {
      ask(read(Level.ALL));
      stores(nextId + 1, held(HELD));
      now = now.plus(40);
      answers(nextId + 2, held(HELD));
      answers(nextId + 3, held(HELD));
      nextId += 4;
    }
    ask(read(Level.QUORUM));
    says(afterMillis(PeerEstimates.SOONEST_MILLIS + 8), announce(Event.ASKED_MORE),
        send(THIRD, nextId + 3, fetchIfSmall()));
    says(stores(nextId + 1, held(HELD)));
    says(answers(nextId + 2, held(HELD)), reply(found(HELD)));
    answers(nextId + 3, held(HELD));
    nextId += 4;

    ask(read(Level.QUORUM));
    stores(nextId + 1, held(HELD));
    says(afterMillis(PeerEstimates.SOONEST_MILLIS + 8));
    says(afterMillis(20));
    says(afterMillis(20), announce(Event.ASKED_MORE), send(THIRD, nextId + 3, fetchIfSmall()));
  }

  @Test
  void aSlowReplicaIsReplacedAfterTwiceTheLatencyOfTheNext() {
    for (int i = 0; i < ENOUGH; i++) {
      ask(read(Level.ALL));
      stores(nextId + 1, held(HELD));
      answers(nextId + 3, held(HELD));
      now = now.plus(40);
      answers(nextId + 2, held(HELD));
      nextId += 4;
    }
    ask(read(Level.QUORUM));
    stores(nextId + 1, held(HELD));
    says(afterMillis(PeerEstimates.SOONEST_MILLIS));
    says(afterMillis(PeerEstimates.SOONEST_MILLIS + 8), announce(Event.ASKED_MORE),
        send(THIRD, nextId + 3, fetchIfSmall()));
  }

  @Test
  void aReadAsksTheNearestReplicaAndHedgesBeyondItsRoundTrip() {
    isAway(SECOND, 80);
    isAway(THIRD, 70);
    says(ask(read(Level.QUORUM)), store(1, fetch()), send(THIRD, 2, fetchIfSmall()));
    stores(1, held(HELD));
    says(afterPings(70 + LATE - 8, THIRD));
    says(afterPings(24, THIRD), announce(Event.ASKED_MORE), send(SECOND, 3, fetchIfSmall()));
  }

  @Test
  void replicasAtAboutTheSameDistanceKeepTheOrderOfTheRing() {
    isAway(SECOND, 82);
    isAway(THIRD, 80);
    says(ask(read(Level.QUORUM)), store(1, fetch()), send(SECOND, 2, fetchIfSmall()));
  }

  @Test
  void aWriteBorrowsFromTheNearestReplica() {
    isAway(SECOND, 80);
    performsLateForPeer(0);
    performsLateForPeer(1);
    assertThat(asked(ask(write("w", Level.ONE)))).containsExactly(THIRD);
  }

  @Test
  void theWaitForALockMakesNoReplicaSlow() {
    ask(read(Level.QUORUM));
    stores(1, held(HELD));
    answers(2, new StoreAnswer.Locked(held(HELD), List.of(7L, 7L), false));
    afterMillis(3 * LATE);
    assertThat(coordinator.estimates().isSlow(SECOND, now)).isFalse();
  }

  /** The second replica is silent. This takes four ids. */
  private void sleeps() {
    ask(read(Level.QUORUM));
    stores(1, held(HELD));
    says(afterMillis(LATE + 8), announce(Event.ASKED_MORE), send(THIRD, 3, fetchIfSmall()));
    says(answers(3, held(HELD)), reply(found(HELD)));
    nextId = 4;
  }

  /** This node's own disk is silent. This takes four ids. */
  private void ownDiskSleeps() {
    ask(read(Level.QUORUM));
    answers(2, held(HELD));
    afterMillis(LATE + 8);
    says(answers(3, held(HELD)), reply(found(HELD)));
  }

  /** A peer coordinates a write of which this node is a replica. */
  private void performsForPeer(long id) {
    says(coordinator.onPeerMessage(3, new PeerMessage.Perform(9, now.wallMillis(), 0, merge(HELD)), now),
        store(id, merge(HELD)));
  }

  private static List<NodeId> asked(List<Effect> effects) {
    return effects.stream().filter(Effect.Send.class::isInstance).map(effect -> ((Effect.Send) effect).to()).toList();
  }

  private void readAll() {
    ask(read(Level.ALL));
    stores(nextId + 1, held(HELD));
    answers(nextId + 2, held(HELD));
    answers(nextId + 3, held(HELD));
    nextId += 4;
  }
}
