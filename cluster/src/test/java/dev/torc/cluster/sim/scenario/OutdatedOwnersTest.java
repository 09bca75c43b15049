package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimPrograms;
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
 * Two of three owners are cut off while their slot moves, and do not learn that it was handed over. They are a majority
 * of the owners that they know, but not of the next owners. So they must not answer requests by themselves.
 */
class OutdatedOwnersTest {
  private static final Key KEY = Key.of(Bytes.of("key14"));
  private static final long READY_MILLIS = 3_000;
  /** Each member of the council that is cut off delays the next epoch. */
  private static final long HAND_OVER_MILLIS = 12_000;

  private final List<Outcome> outcomes = new ArrayList<>();
  private SimCluster cluster;
  private SimNode leaves;
  private SimNode stays;
  private SimNode isCutOff;

  /** A slot that moves is not handed over until {@link #isHeld} ends. */
  private static class IsHeldBack extends Mutant {
    private boolean isHeld = true;
    private SimCluster cluster;

    @Override
    public Consumer<Progress> watch(Consumer<Progress> listener) {
      return progress -> {
        if (!isHeld || cluster.ring().topology().stream().noneMatch(it -> it.slotsMoving() > 0)) {
          listener.accept(progress);
        }
      };
    }
  }

  private static final class CountsOwnersAlone extends IsHeldBack {
    @Override
    public Ring coordinating(Ring ring) {
      return MovingMutants.withOwnersAlone(ring);
    }
  }

  @Test
  void aReadWhileASlotMovesNeedsTheNextOwnersToo() {
    handOver(new IsHeldBack());
    write();
    read();
    assertThat(outcomes).hasExactlyElementsOfTypes(Outcome.Written.class, Outcome.Refused.class);
  }

  @Test
  void ifTheOwnersAloneCountAReadMissesAWrite() {
    handOver(new CountsOwnersAlone());
    write();
    read();
    assertThat(cluster.violations().found()).containsKey(Invariant.READS_SEE_WRITES);
  }

  @Test
  void aStrongOperationWhileASlotMovesNeedsTheNextOwnersToo() {
    handOver(new IsHeldBack());
    count(stays);
    count(isCutOff);
    assertThat(SimPrograms.text(outcomes.getFirst())).isEqualTo(":1");
    assertThat(outcomes.getLast()).isNotInstanceOf(Outcome.Executed.class);
  }

  @Test
  void ifTheOwnersAloneCountTwoStrongOperationsHaveTheSameResult() {
    handOver(new CountsOwnersAlone());
    count(stays);
    count(isCutOff);
    assertThat(outcomes).map(SimPrograms::text).containsExactly(":1", ":1");
  }

  /** Only a move that waits for every owner could prevent this. It would stop while any owner is down. */
  @Test
  void aWriteAtOneToAnOwnerThatHasMissedTheMoveIsFoundOnlyAfterItsReturn() {
    var mutant = new IsHeldBack();
    mutant.isHeld = false;
    start(mutant);
    cluster.nodes().stream().filter(node -> node != leaves).forEach(node -> part(node, leaves));
    stays.topology().change(new OperatorChange.Stand(leaves.id(), Standing.OUT));
    pass(HAND_OVER_MILLIS);
    assertThat(stays.ring().preferenceList(KEY.slot()).contains(leaves.id())).isFalse();
    write(leaves, Level.ONE);
    read(stays, Level.ALL);
    cluster.network().heal();
    pass(HAND_OVER_MILLIS);
    read(stays, Level.ALL);
    assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Written.class);
    assertThat(outcomes.subList(1, 3)).map(it -> ((Outcome.Found) it).record().isEmpty()).containsExactly(true, false);
  }

  private void start(IsHeldBack mutant) {
    cluster = new SimCluster(new SimKernel(1, false), SimConfig.calm(5, SimConfig.Sync.ALWAYS, 400), mutant, true);
    mutant.cluster = cluster;
    cluster.useSlots(List.of(KEY.slot()));
    var owners = cluster.ring().preferenceList(KEY.slot()).nodes().stream().map(id -> cluster.node(cluster.indexOf(id)))
        .toList();
    leaves = owners.get(0);
    isCutOff = owners.get(1);
    stays = owners.get(2);
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(1_000);
  }

  private void handOver(IsHeldBack mutant) {
    start(mutant);
    stays.topology().change(new OperatorChange.Stand(leaves.id(), Standing.OUT));
    pass(READY_MILLIS);
    assertThat(cluster.ring().preferenceList(KEY.slot()).isMoving()).isTrue();
    for (var node : cluster.nodes()) {
      if (node != leaves && node != isCutOff) {
        part(node, leaves);
        part(node, isCutOff);
      }
    }
    mutant.isHeld = false;
    pass(HAND_OVER_MILLIS);
    assertThat(stays.ring().preferenceList(KEY.slot()).isMoving()).isFalse();
    assertThat(isCutOff.ring().preferenceList(KEY.slot()).isMoving()).isTrue();
  }

  private void write() {
    write(stays, Level.QUORUM);
  }

  private void write(SimNode node, Level level) {
    long write = cluster.clients().nextWrite();
    var content = Content.of(WriteNumbers.value(write, 0));
    cluster.clients().ask(node.index(), Asked.write(KEY, content, level), write, false, outcomes::add);
    pass(900);
  }

  private void read() {
    read(isCutOff, Level.QUORUM);
  }

  private void read(SimNode node, Level level) {
    cluster.clients().ask(node.index(), Asked.read(KEY, level), -1, false, outcomes::add);
    pass(900);
  }

  private void count(SimNode node) {
    var request = SimPrograms.request("INCR " + KEY.bytes());
    cluster.clients().ask(node.index(), request, -1, false, outcomes::add);
    pass(2_000);
  }

  private void part(SimNode one, SimNode other) {
    cluster.network().cut(one.index(), other.index());
    cluster.network().cut(other.index(), one.index());
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
