package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** When a slot becomes whole beside replicas that have lost synced writes. */
class ProofTranscriptTest extends RecoveryTranscript {
  private static final Wholeness EMPTY = new Wholeness(2, true, true);

  /** The sources that have lost their disks, and those that lose them between their fence and their records. */
  private List<NodeId> emptied = List.of();
  private List<NodeId> emptiedLater = List.of();

  @Test
  void oneWholeReplicaOfThreeIsNoProof() {
    emptied = List.of(B);
    start(THREE, EMPTY);
    assertThat(becomesWhole()).isFalse();
    emptied = List.of();
    assertThat(becomesWhole()).as("when the disk is back").isTrue();
  }

  @Test
  void oneWholeReplicaOfTwoIsProof() {
    start(TWO, EMPTY);
    assertThat(becomesWhole()).isTrue();
  }

  @Test
  void theOnlyReplicaWaitsForTheOperator() {
    start(ring(3, SELF), EMPTY);
    assertThat(becomesWhole()).isFalse();
    accepted.add(SLOT);
    assertThat(becomesWhole()).isTrue();
  }

  @Test
  void anAcceptedLossStillWaitsForEachReplicaThatIsDown() {
    emptied = List.of(B);
    slots.put(SLOT, EMPTY);
    accepted.add(SLOT);
    start(THREE, B);
    assertThat(becomesWhole()).isFalse();
    upkeep.onPeerUp(C, now());
    assertThat(becomesWhole()).isTrue();
  }

  @Test
  void aSourceThatLosesItsDiskBehindTheFenceIsNoProof() {
    emptiedLater = List.of(B);
    start(THREE, EMPTY);
    assertThat(becomesWhole()).isFalse();
  }

  @Test
  void afterAPowerCutAReplicaIsOneHalfOfItsProof() {
    emptied = List.of(B, C);
    start(THREE, LACKS_RECORDS);
    assertThat(becomesWhole()).isFalse();
    emptied = List.of(B);
    assertThat(becomesWhole()).isTrue();
  }

  @Test
  void keysOfAPrefixWithOneReplicaGoWithTheirDiskAndAreCounted() {
    replicas = List.of(0, 1);
    start(owning(List.of(SELF, B, C), 3, Holders.NONE), EMPTY);
    assertThat(becomesWhole()).isTrue();
    tickAfter(AGAIN);
    assertThat(told.getLast().soleSlots()).isEqualTo(1);
  }

  @Test
  void aPrefixWithTwoReplicasNeedsItsOwnProof() {
    replicas = List.of(0, 2);
    emptied = List.of(B);
    start(owning(List.of(SELF, B, C, D, E), 5, Holders.NONE), EMPTY);
    assertThat(becomesWhole()).isFalse();
  }

  @Test
  void aNewOwnerDoesNotTurnALossIntoAWholeSlot() {
    emptied = List.of(B, C);
    start(owning(List.of(B, C, D), 3, new Holders(List.of(SELF, C, D), 3)), EMPTY);
    assertThat(becomesWhole()).isFalse();
    emptied = List.of(B);
    assertThat(becomesWhole()).isTrue();
  }

  @Test
  void aDeadMemberIsALostDisk() {
    slots.put(SLOT, EMPTY);
    start(withDead(owning(List.of(SELF, B, C), 3, Holders.NONE), C), B);
    assertThat(becomesWhole()).isFalse();
  }

  /** Only a forced change declares them dead. */
  @Test
  void besideADeadMajorityTheRemainingOwnerIsProof() {
    slots.put(SLOT, EMPTY);
    start(withDead(owning(List.of(B, C, D), 3, new Holders(List.of(SELF, B, E), 3)), C, D), B, E);
    assertThat(becomesWhole()).isTrue();
  }

  /** Answers all requests for ten seconds. No source has a record. */
  private boolean becomesWhole() {
    for (int i = 0; i < 100; i++) {
      for (var effect : tickAfter(100)) {
        if (effect instanceof Effect.Store store) {
          upkeep.onStored(new long[] {store.ticket()}, List.of(accepted()), now());
          if (EpochStep.within(store.step()) instanceof SlotStep.Complete) {
            slots.clear();
          }
        } else if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform perform) {
          upkeep.onPeerMessage(
              new PeerMessage.Performed(perform.id(), 0, answer(send.to(), EpochStep.within(perform.step()))), now());
        }
      }
    }
    return slots.isEmpty();
  }

  private StoreAnswer answer(NodeId source, StoreStep step) {
    if (step instanceof BatchStep.Fence) {
      var page = new BatchAnswer.Ended(List.of(), OptionalLong.empty());
      return emptied.contains(source) ? catchingUp(page) : page;
    }
    var content = step instanceof SlotStep.Records ? last() : same();
    return emptied.contains(source) || emptiedLater.contains(source)
        ? new StoreAnswer.CatchingUp(content, true)
        : content;
  }

  private static Ring owning(List<NodeId> owners, int replicas, Holders next) {
    return Ring.of(Topology.first(FIVE).withSlots(new TreeMap<>(Map.of(SLOT, new Holders(owners, replicas))),
        new TreeMap<>(Map.of(SLOT, next)), new TreeSet<>(List.of(SLOT))), FIVE);
  }

  private static Ring withDead(Ring ring, NodeId... dead) {
    var topology = ring.topology().orElseThrow();
    return Ring.of(topology.withMembers(topology.members().stream()
        .map(it -> List.of(dead).contains(it.id()) ? new TopologyMember(it.place(), Standing.DEAD) : it).toList()),
        ring);
  }
}
