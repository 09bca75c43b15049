package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyChange;
import dev.torc.cluster.network.message.Asked;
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
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that owns a slot no more still has an old value of a key, which was deleted meanwhile. */
@Tag("system")
class FormerOwnerTest {
  private static final int NODES = 4;
  /** The fourth node has no seat on the council. */
  private static final int FOURTH = 3;
  private static final int WEIGHT = 3;
  /** Longer than a deletion is kept. */
  private static final long REAPED_MILLIS = 40_000;

  private SimCluster cluster;
  private Key key;
  private SimNode first;
  private SimNode second;
  private SimNode former;

  @Test
  void whatItHoldsKeepsTheDeletion() {
    giveAway(new Mutant());
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void theValueComesBackIfTheDeletionIsRemovedWithoutAskingIt() {
    giveAway(new MovingMutants.ForgetsStrays());
    assertThat(cluster.violations().found()).containsKey(Invariant.NOTHING_SUPERSEDED_RETURNS);
  }

  @Test
  void aNodeThatWasRemovedCannotBringItBack() {
    remove(new Mutant());
    assertThat(cluster.violations().found()).isEmpty();
  }

  @Test
  void itBringsTheValueBackIfTheMembersListenToIt() {
    remove(new MovingMutants.HearsStrangers());
    assertThat(cluster.violations().found()).containsKey(Invariant.NOTHING_SUPERSEDED_RETURNS);
  }

  /** A greater weight of the fourth node moves the key's slot to it. The third owner cannot reach the second one. */
  private void giveAway(Mutant mutant) {
    create(mutant);
    var heavier = new OperatorChange.Weigh(cluster.node(FOURTH).id(), WEIGHT);
    key = IntStream.range(0, 1_000).mapToObj(i -> Key.of(Bytes.of("key" + i))).filter(it -> {
      var before = cluster.ring().preferenceList(it.slot());
      return !before.contains(cluster.node(FOURTH).id()) && leaves(before, heavier, it) == before.nodes().getLast();
    }).findFirst().orElseThrow();
    start();
    write(Level.ALL);
    part(former, second);
    first.topology().change(heavier);
    pass(5_000);
    assertThat(former.ring().preferenceList(key.slot()).contains(former.id())).isFalse();
    delete(Level.ALL);
    pass(REAPED_MILLIS);
    cluster.network().heal();
    pass(5_000);
    read();
  }

  private NodeId leaves(PreferenceList before, TopologyChange change, Key wanted) {
    var after = change.on(Topology.first(cluster.ring())).orElseThrow().target(cluster.ring().table());
    return before.nodes().stream().filter(node -> !after.preferenceList(wanted.slot()).contains(node)).findFirst()
        .orElse(null);
  }

  /** The fourth node keeps a write for the second owner. Then it fails for good, but returns after its removal. */
  private void remove(Mutant mutant) {
    create(mutant);
    key = IntStream.range(0, 1_000).mapToObj(i -> Key.of(Bytes.of("key" + i)))
        .filter(it -> !cluster.ring().preferenceList(it.slot()).contains(cluster.node(FOURTH).id())).findFirst()
        .orElseThrow();
    start();
    var fourth = cluster.node(FOURTH);
    second.stop(false);
    pass(1_000);
    write(Level.QUORUM);
    assertThat(fourth.disk().store().hints().all()).isNotEmpty();
    fourth.stop(false);
    second.start();
    pass(1_000);
    delete(Level.ALL);
    first.topology().change(new OperatorChange.Stand(fourth.id(), Standing.DEAD));
    pass(REAPED_MILLIS);
    assertThat(first.ring().topology().orElseThrow().hasMember(fourth.id())).isFalse();
    fourth.start();
    pass(5_000);
    read();
  }

  private void create(Mutant mutant) {
    cluster = new SimCluster(new SimKernel(1, false), SimConfig.calm(NODES, SimConfig.Sync.ALWAYS, 400), mutant, true);
    cluster.compare();
  }

  private void start() {
    cluster.useSlots(List.of(key.slot()));
    var owners = cluster.ring().preferenceList(key.slot()).nodes().stream()
        .map(id -> cluster.node(cluster.indexOf(id))).toList();
    first = owners.get(0);
    second = owners.get(1);
    former = owners.get(2);
    cluster.nodes().forEach(SimNode::start);
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(1_000);
  }

  private void write(Level level) {
    long write = cluster.clients().nextWrite();
    cluster.clients().ask(first.index(),
        Asked.write(key, Content.of(WriteNumbers.value(write, 0)), level), write, false, outcome -> {});
    pass(1_000);
  }

  private void delete(Level level) {
    long write = cluster.clients().nextWrite();
    cluster.clients().ask(first.index(), Asked.write(key, WriteNumbers.tombstone(write), level), write, false,
        outcome -> {});
    pass(1_000);
  }

  private void read() {
    cluster.clients().ask(first.index(), Asked.read(key, Level.ALL), -1, false, outcome -> {});
    pass(1_000);
  }

  private void part(SimNode one, SimNode other) {
    cluster.network().cut(one.index(), other.index());
    cluster.network().cut(other.index(), one.index());
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
