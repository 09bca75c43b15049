package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.RecoveryMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** All replicas were down for longer than hints are kept, and one of them stays down. */
class OffTogetherTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final long RECOVERY_MILLIS = 5_000;

  private final List<Outcome> outcomes = new ArrayList<>();
  private SimCluster cluster = cluster(Mutant.NONE);

  private static SimCluster cluster(Mutant mutant) {
    return new SimCluster(new SimKernel(1, false), SimConfig.calm(3, SimConfig.Sync.ALWAYS, 400), mutant);
  }

  @Test
  void twoThatWereStoppedWellAnswerReadsWithoutTheThird() {
    stopAllAndStartTwo(MemoryReplicaStore::miss);
    assertThat(read(Level.QUORUM)).isInstanceOfSatisfying(Outcome.Found.class,
        found -> assertThat(found.record().siblings()).hasSize(1));
    assertThat(read(Level.STRONG)).isInstanceOf(Outcome.Found.class);
    assertThat(cluster.violations().found()).isEmpty();
  }

  /** The third replica may have writes that both others lost. */
  @Test
  void twoThatMayHaveLostWritesWaitForTheThird() {
    stopAllAndStartTwo(store -> store.forget(false));
    assertThat(read(Level.QUORUM)).isInstanceOf(Outcome.Refused.class);
    cluster.node(2).start();
    pass(RECOVERY_MILLIS);
    assertThat(read(Level.QUORUM)).isInstanceOf(Outcome.Found.class);
  }

  /** Two replicas acknowledged a write. One of them lost its disk, and the other one is down. */
  @Test
  void aReplicaThatLostItsDiskWasNotOnlyAway() {
    assertThat(readAfterALostDisk()).isInstanceOf(Outcome.Refused.class);
    cluster = cluster(new RecoveryMutants.TakesALossForAnAbsence());
    assertThat(readAfterALostDisk()).isInstanceOf(Outcome.Found.class);
    assertThat(cluster.violations().found()).containsKey(Invariant.READS_SEE_WRITES);
  }

  private Outcome readAfterALostDisk() {
    begin();
    cut(0, 1);
    cut(0, 2);
    write(Level.QUORUM);
    cluster.node(1).stop(false);
    cluster.node(2).stop(false);
    cluster.node(1).disk().lose(false);
    cluster.network().heal();
    cluster.node(1).start();
    cluster.compare();
    pass(RECOVERY_MILLIS);
    return read(Level.QUORUM);
  }

  private void cut(int one, int other) {
    cluster.network().cut(one, other);
    cluster.network().cut(other, one);
  }

  private void begin() {
    cluster.nodes().forEach(SimNode::start);
    cluster.compare();
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    pass(100);
  }

  private void write(Level level) {
    long number = cluster.clients().nextWrite();
    cluster.clients().ask(1, Asked.write(KEY, Content.of(WriteNumbers.value(number, 0)), level), number, false,
        outcomes::add);
    pass(100);
    assertThat(outcomes.removeLast()).isInstanceOf(Outcome.Written.class);
  }

  private void stopAllAndStartTwo(Consumer<MemoryReplicaStore> meanwhile) {
    begin();
    write(Level.ALL);
    pass(1_000);
    cluster.nodes().forEach(node -> node.stop(false));
    for (var node : cluster.nodes()) {
      node.disk().store().concern(cluster.oracle().slots());
      meanwhile.accept(node.disk().store());
    }
    cluster.node(0).start();
    cluster.node(1).start();
    cluster.compare();
    pass(RECOVERY_MILLIS);
  }

  private Outcome read(Level level) {
    cluster.clients().ask(1, Asked.read(KEY, level), -1, false, outcomes::add);
    pass(2 * SimConfig.COORDINATOR.timeoutMillis());
    return outcomes.removeLast();
  }

  private void pass(long millis) {
    cluster.kernel().runUntil(cluster.kernel().now() + millis);
  }
}
