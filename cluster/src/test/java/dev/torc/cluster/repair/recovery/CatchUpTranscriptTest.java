package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.membership.topology.OperatorChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which slots a node catches up with, when, and from which replicas. */
class CatchUpTranscriptTest extends RecoveryTranscript {
  @Test
  void soonAfterTheLossItDoesNotBeginWithoutAllOthers() {
    slots.put(SLOT, LACKS_RECORDS);
    start(FIVE, B, C, D);
    says(tick());
    assertThat(told.getLast().isWaiting()).isFalse();
    says(tickAfter(AGAIN));
    assertThat(told.getLast()).isEqualTo(new CatchUpState(Slot.COUNT, 1, 0, NOON, true, 0));
    says(tickAfter(SETTLED - AGAIN), asks(B, 0, records(FROM)));
  }

  @Test
  void itDoesNotWaitForANodeThatWasDeclaredDead() {
    start(THREE, LACKS_RECORDS);
    upkeep.onPeerDown(B, now());
    says(tickAfter(SETTLED));
    var lost = new OperatorChange.Stand(B, TopologyMember.Standing.DEAD).on(Topology.first(THREE)).orElseThrow();
    says(upkeep.onRing(Ring.of(lost, THREE), now()));
    assertThat(tickAfter(AGAIN)).singleElement().asString().contains("Records", "to=" + C);
  }

  @Test
  void withAnotherRingWhatWasUnderWayEndsInVain() {
    start(THREE, LACKS_RECORDS);
    tick();
    says(upkeep.onRing(ring(3, SELF, C, D), now()));
    says(upkeep.onPeerUp(D, now()));
    says(answers(0, last(record("c", 9))));
    says(tick());
    says(tickAfter(AGAIN), asks(D, 1, records(FROM)));
  }

  @Test
  void slotsThatThisNodeDoesNotHoldNeedNoSources() {
    var four = ring(3, SELF, B, C, D);
    int others = 0;
    while (four.preferenceList(others, 3).contains(SELF)) {
      others++;
    }
    slots.put(others, LACKS_RECORDS);
    start(four, B, C, D);
    says(tick(), store(0, new SlotStep.Complete(others, 2, false)));
    assertThat(told.getLast().pending()).isZero();
  }

  @Test
  void whereKeysHaveDifferentNumbersOfReplicasEachNumberIsEnough() {
    replicas = List.of(0, 5);
    var five = ring(3, SELF, B, C, D, E);
    int slot = 0;
    while (!five.preferenceList(slot, 3).contains(SELF) || !five.preferenceList(slot, 3).contains(E)) {
      slot++;
    }
    slots.put(slot, LACKS_RECORDS);
    start(five, B, C, D, E);
    for (int n = 0; n < 4; n++) {
      tick();
      answers(n, failed());
    }
    tick();
    assertThat(tickAfter(SETTLED)).hasSize(1);
    answers(4, last());
    assertThat(tick()).hasSize(3);
    answers(5, same());
    answers(6, same());
    answers(7, failed());
    tick();
    answers(8, failed());
    says(tick());
  }

  @Test
  void slotsInARowWithTheSameReplicasGoTogetherAndOthersAfterThem() {
    for (int slot = 0; slot < 200; slot++) {
      slots.put(slot, LACKS_RECORDS);
    }
    start(THREE, B, C);
    var range = new SlotRange(0, 63);
    var next = new SlotRange(64, 127);
    var asked = tick();
    assertThat(asked).hasSize(2);
    assertThat(asked.toString()).contains(range.toString(), next.toString());
  }

  @Test
  void afterARestartOnlyWhatIsLeftIsFetched() {
    for (int slot = SLOT; slot < SLOT + 4; slot++) {
      slots.put(slot, LACKS_RECORDS);
    }
    start(THREE, B, C);
    assertThat(tick()).hasSize(1);
    slots.keySet().removeIf(slot -> slot != SLOT);
    start(THREE, B, C);
    says(tick(), asks(C, 0, records(FROM)));
  }

  @Test
  void whatTheStoreStillLooksForItselfIsNotBegun() {
    awaiting.add(SLOT);
    start(THREE, LACKS_RECORDS);
    says(tick());
    says(tickAfter(AGAIN));
    assertThat(told.getLast().pending()).isEqualTo(1);
    awaiting.clear();
    says(tickAfter(AGAIN), asks(C, 0, records(FROM)));
  }

  @Test
  void theOnlyReplicaNeedsNoAnswers() {
    start(ring(3, SELF), LACKS_RECORDS);
    says(tick(), store(0, complete(false)));
  }

  @Test
  void ofTwoReplicasTheOtherOneIsAsked() {
    start(TWO, LACKS_RECORDS);
    says(tick(), asks(B, 0, records(FROM)));
    answers(0, last());
    says(tick(), store(1, complete(false)));
  }
}
