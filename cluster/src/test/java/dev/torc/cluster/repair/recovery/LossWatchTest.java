package dev.torc.cluster.repair.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A whole node beside a peer that is catching up. The slot has one replica. */
class LossWatchTest extends RecoveryTranscript {
  private final List<ProofState> states = new ArrayList<>();

  @BeforeEach
  void watch() {
    var clock = new HybridClock(0, SKEW);
    var store = new MemoryReplicaStore(clock, new SplittableRandom(1));
    upkeep = new Upkeep(SELF, clock, () -> FIRST,
        List.of(new LossWatch(store, () -> replicas, B::equals, states::add)));
    upkeep.onPeerUp(B, now());
  }

  @Test
  void aSlotThatItsOnlyOwnerHasLostIsUnproven() {
    follow(Topology.first(THREE), B, Holders.NONE);
    report(tick(), RANGE);
    tick();
    assertThat(states).containsExactly(new ProofState(SlotSet.of(SLOT), 1, List.of(B), SlotSet.NONE));
  }

  @Test
  void aReportFromBeforeAHandoverIsNoLossOfTheNewOwner() {
    var moving = follow(Topology.first(THREE), C, new Holders(List.of(B), 1));
    report(tick(), RANGE);
    var open = tickAfter(AGAIN);
    follow(moving, B, Holders.NONE);
    tick();
    report(open, RANGE);
    tick();
    assertThat(states).isEmpty();
  }

  @Test
  void aPeerThatHasLostNothingIsAskedSeldom() {
    follow(Topology.first(THREE), B, Holders.NONE);
    report(tick());
    says(tickAfter(9 * AGAIN));
    assertThat(tickAfter(AGAIN)).hasSize(1);
  }

  private Topology follow(Topology before, NodeId owner, Holders next) {
    var topology = before.withSlots(new TreeMap<>(Map.of(SLOT, new Holders(List.of(owner), 1))),
        new TreeMap<>(Map.of(SLOT, next)), new TreeSet<>(List.of(SLOT)));
    upkeep.onRing(Ring.of(topology, THREE), now());
    return topology;
  }

  private void report(List<Effect> asked, SlotRange... lost) {
    var perform = (PeerMessage.Perform) ((Effect.Send) asked.getFirst()).message();
    upkeep.onPeerMessage(new PeerMessage.Performed(perform.id(), 0, new SlotAnswer.Lost(List.of(lost))), now());
  }
}
