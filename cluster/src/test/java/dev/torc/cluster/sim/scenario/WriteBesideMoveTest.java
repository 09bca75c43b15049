package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.MovingMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * A node leaves while it coordinates a write. The write must be at the new owner before a quorum of those that stay.
 */
class WriteBesideMoveTest {
  /** A key of the first three nodes. The fourth has no seat on the council, so it does not decide when slots move. */
  private static final Key KEY = Key.of(Bytes.of("key14"));
  /** Longer than the new owner needs to copy the slot, and shorter than the write waits. */
  private static final long LATE_MILLIS = 800;

  private static final long READY_MILLIS = 3_000;

  private final List<Outcome> outcomes = new ArrayList<>();
  private SimCluster cluster;
  private SimNode leaves;
  private SimNode getsItLate;
  private SimNode stays;
  private SimNode isNew;

  /**
   * Of the first copies, one is late and one is lost. Meanwhile the new owner has copied the slot from the replica that
   * gets the late one. So this replica must not acknowledge it: nothing would bring the write to the new owner.
   */
  private class OneCopyIsLate extends Mutant {
    private int copies;

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      var now = new ArrayList<Effect>();
      for (var effect : effects) {
        boolean isCopy = node == leaves && copies < 2 && effect instanceof Effect.Send send
            && send.message() instanceof PeerMessage.Perform perform
            && EpochStep.within(perform.step()) instanceof StoreStep.Merge;
        if (!isCopy) {
          now.add(effect);
          continue;
        }
        copies++;
        if (((Effect.Send) effect).to().equals(getsItLate.id())) {
          cluster.kernel().after(LATE_MILLIS, () -> node.perform(effect));
        }
      }
      return now;
    }
  }

  @Test
  void aWriteThatIsAcknowledgedWhileItsSlotMovesIsAtTheNewOwners() {
    run(new OneCopyIsLate());
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void itIsNotIfAReplicaPerformsStepsOfOlderEpochs() {
    run(new OneCopyIsLate() {
      @Override
      public boolean comparesEpochs() {
        return false;
      }
    });
    assertThat(cluster.violations().found()).containsKey(Invariant.READS_SEE_WRITES);
  }

  /** The new owner is ready, but the slot is not handed over yet. The copies for the owner that stays are lost. */
  private class IsHeldBack extends Mutant {
    private boolean isHeld = true;

    @Override
    public Consumer<Progress> watch(Consumer<Progress> listener) {
      return progress -> {
        if (!isHeld || cluster.ring().topology().stream().noneMatch(it -> it.slotsMoving() > 0)) {
          listener.accept(progress);
        }
      };
    }

    @Override
    public List<Effect> effects(SimNode node, List<Effect> effects) {
      return effects.stream().filter(effect -> !(isHeld && node == leaves && effect instanceof Effect.Send send
          && send.to().equals(stays.id()))).toList();
    }
  }

  @Test
  void aWriteWhileASlotMovesIsAtTheNextOwnersToo() {
    runHeldBack(new IsHeldBack());
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void itIsNotIfTheOwnersAloneCount() {
    runHeldBack(new IsHeldBack() {
      @Override
      public Ring coordinating(Ring ring) {
        return MovingMutants.withOwnersAlone(ring);
      }
    });
    assertThat(cluster.violations().found()).containsKey(Invariant.READS_SEE_WRITES);
  }

  private void runHeldBack(IsHeldBack mutant) {
    start(mutant);
    stays.topology().change(new OperatorChange.Stand(leaves.id(), Standing.OUT));
    pass(READY_MILLIS);
    assertThat(cluster.ring().preferenceList(KEY.slot()).isMoving()).isTrue();
    write();
    pass(500);
    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Written.class);
    leaveTwo();
    mutant.isHeld = false;
    pass(READY_MILLIS);
    read();
  }

  private void start(Mutant mutant) {
    // Under this seed, the new owner copies the slot before the late copy arrives.
    cluster = new SimCluster(new SimKernel(2, false), SimConfig.calm(4, SimConfig.Sync.ALWAYS, 400), mutant, true);
    cluster.useSlots(List.of(KEY.slot()));
    var owners = cluster.ring().preferenceList(KEY.slot()).nodes().stream().map(id -> cluster.node(cluster.indexOf(id)))
        .toList();
    stays = owners.get(0);
    getsItLate = owners.get(1);
    leaves = owners.get(2);
    isNew = cluster.nodes().stream().filter(node -> !owners.contains(node)).findFirst().orElseThrow();
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(1_000);
  }

  private void run(Mutant mutant) {
    start(mutant);
    part(leaves, isNew);
    pass(1_000);
    stays.topology().change(new OperatorChange.Stand(leaves.id(), Standing.OUT));
    passUntil(cluster.ring().epoch() + 1);
    write();
    pass(LATE_MILLIS + 150);
    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Written.class);
    assertThat(cluster.ring().preferenceList(KEY.slot()).nodes()).contains(isNew.id()).doesNotContain(leaves.id());
    leaveTwo();
    read();
  }

  private void write() {
    long write = cluster.clients().nextWrite();
    var content = Content.of(WriteNumbers.value(write, 0));
    cluster.clients().ask(leaves.index(), Asked.write(KEY, content, Level.QUORUM), write, false, outcomes::add);
  }

  /** Only the owner that stays and the new one can be reached from now on. */
  private void leaveTwo() {
    for (var gone : List.of(leaves, getsItLate)) {
      part(gone, stays);
      part(gone, isNew);
    }
  }

  private void read() {
    assertThat(cluster.ring().preferenceList(KEY.slot()).nodes()).contains(isNew.id()).doesNotContain(leaves.id());
    cluster.clients().ask(stays.index(), Asked.read(KEY, Level.QUORUM), -1, false, outcomes::add);
    pass(900);
    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Written.class, Outcome.Found.class);
  }

  private void part(SimNode one, SimNode other) {
    cluster.network().cut(one.index(), other.index());
    cluster.network().cut(other.index(), one.index());
  }

  private void passUntil(long epoch) {
    while (cluster.ring().epoch() < epoch) {
      pass(1);
    }
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
