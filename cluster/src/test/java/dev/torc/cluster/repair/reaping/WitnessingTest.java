package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In a large cluster, a reaper does not make each member sync in each round. */
class WitnessingTest {
  private static final int NODES = 300;
  private static final NodeId SELF = new NodeId(0);

  private final List<NodeId> members = IntStream.range(0, NODES).mapToObj(NodeId::new).toList();
  private final Ring ring = Ring.of(
      members.stream().map(id -> new RingMember(id, (int) id.value(), 1, "", "")).toList(), 3);
  private final Upkeep upkeep = new Upkeep(SELF, new HybridClock(0, 5_000), new SplittableRandom(1),
      List.of(new Reaper(ReapingNet.CONFIG, key -> 0)));
  private final Set<NodeId> holding = new TreeSet<>();
  private Set<NodeId> raised;
  private Moment now = new Moment(0, ReapingNet.NOON);

  @Test
  void aMemberThatKeepsNoSlotRaisesOnlyUntilItHasNoHints() {
    upkeep.onRing(ring, now);
    members.forEach(member -> upkeep.onPeerUp(member, now));
    var keepers = new TreeSet<NodeId>();
    ring.firstReplicaRanges(SELF).forEach(
        range -> IntStream.rangeClosed(range.from(), range.to())
            .forEach(slot -> keepers.addAll(ring.keepers(slot, 0))));
    var other = members.stream().filter(member -> !keepers.contains(member)).findFirst().orElseThrow();
    assertThat(raisedInARound()).hasSize(NODES);
    assertThat(raisedInARound()).isEqualTo(keepers);
    holding.add(other);
    assertThat(raisedInARound()).contains(other).hasSize(keepers.size() + 1);
    holding.clear();
    assertThat(raisedInARound()).contains(other);
    assertThat(raisedInARound()).isEqualTo(keepers);
  }

  private Set<NodeId> raisedInARound() {
    raised = new TreeSet<>();
    now = now.plus(ReapingNet.CONFIG.intervalMillis());
    var effects = new ArrayDeque<>(upkeep.onTick(now));
    while (!effects.isEmpty()) {
      var effect = effects.remove();
      if (effect instanceof Effect.Store store) {
        effects.addAll(upkeep.onStored(new long[] {store.ticket()}, List.of(answer(SELF, store.step())), now));
      } else if (effect instanceof Effect.Send send && send.message() instanceof PeerMessage.Perform ask) {
        effects
            .addAll(upkeep.onPeerMessage(new PeerMessage.Performed(ask.id(), 0, answer(send.to(), ask.step())), now));
      }
    }
    return raised;
  }

  private StoreAnswer answer(NodeId member, StoreStep step) {
    if (step instanceof DiskStep.Raise) {
      raised.add(member);
    }
    if (step instanceof HintStep.Report) {
      int strays = holding.contains(member) ? 1 : 0;
      return new ReapAnswer.Reported(new HintAnswer.Tally(List.of(), HintAnswer.Tally.NONE, List.of(), strays),
          ring.epoch(), 1);
    }
    return step instanceof DiskStep
        ? new StoreAnswer.Witnessed(KnownDisks.NONE)
        : new StoreAnswer.Page(List.of(), ScanPoint.END);
  }
}
