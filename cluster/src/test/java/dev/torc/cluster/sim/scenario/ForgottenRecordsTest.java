package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.cluster.sim.mutant.RecoveryMutants;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The disk of one of three replicas loses a record. The tests check which records the replicas hold at the end. */
class ForgottenRecordsTest {
  private static final int SEEDS = 10;
  private static final int FORGETS = 1;
  private static final Key KEY = Key.of(Bytes.of("key"));

  /** The replica's old trees would report that it holds the same as the others. */
  @Test
  void aReplicaIsNotWholeBeforeItHoldsAgainWhatItsDiskForgotUnderTheRunningProcess() {
    assertThat(seedsInWhichItIsWholeWithout(Mutant::new)).isZero();
    assertThat(seedsInWhichItIsWholeWithout(RecoveryMutants.BelievesItsTrees::new)).isPositive();
  }

  /** Otherwise the tombstone would supersede nothing, and the old value would stay beside it. */
  @Test
  void whatIsDeletedThroughAReplicaThatHasNothingYetIsGone() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      var cluster = begin(seed, new TellsNothingYet());
      at(cluster, 1_000, () -> {
        cluster.node(FORGETS).stop(true);
        cluster.node(FORGETS).disk().lose(false);
        cluster.node(FORGETS).start();
      });
      at(cluster, 3_000, () -> {
        assertThat(cluster.node(FORGETS).disk().store().records()).isEmpty();
        write(cluster, FORGETS, Content.TOMBSTONE, Level.QUORUM);
      });
      cluster.kernel().runUntil(5_000);
      for (var node : cluster.nodes()) {
        assertThat(node.disk().store().records().get(KEY).siblings()).singleElement()
            .matches(sibling -> sibling.content().isTombstone());
      }
    }
  }

  /** Sends no records to a replica that is catching up. */
  private static final class TellsNothingYet extends Mutant {
    @Override
    public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
      return step instanceof SlotStep.Records ? failed(step) : super.perform(store, step, now);
    }
  }

  private static int seedsInWhichItIsWholeWithout(Supplier<Mutant> mutant) {
    int lacking = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      var cluster = begin(seed, mutant.get());
      at(cluster, 1_000, () -> cluster.node(FORGETS).disk().fail(true));
      at(cluster, 1_100, () -> cluster.node(FORGETS).disk().fail(false));
      cluster.kernel().runUntil(10_000);
      var store = cluster.node(FORGETS).disk().store();
      assertThat(store.isCatchingUp()).isFalse();
      lacking += store.records().containsKey(KEY) ? 0 : 1;
    }
    return lacking;
  }

  /** The only random event is which unsynced writes a failing disk loses. All three replicas hold the record. */
  private static SimCluster begin(long seed, Mutant mutant) {
    var calm = SimConfig.calm(3, SimConfig.Sync.NO, 400).losingDisks();
    var cluster = new SimCluster(new SimKernel(seed, false), calm, mutant);
    cluster.nodes().forEach(SimNode::start);
    cluster.nodes().forEach(node -> node.disk().take(2));
    cluster.links().look(1);
    Simulation.keepTime(cluster);
    cluster.compare();
    at(cluster, 700, () -> write(cluster, 0, null, Level.ALL));
    return cluster;
  }

  /** @param content the content, or null for a new value */
  private static void write(SimCluster cluster, int node, Content content, Level level) {
    long write = cluster.clients().nextWrite();
    var written = content == null ? Content.of(WriteNumbers.value(write, 0)) : content;
    cluster.clients().ask(node, Asked.write(KEY, written, level), write, false, outcome -> {});
  }

  private static void at(SimCluster cluster, long millis, Runnable what) {
    cluster.kernel().after(millis, what);
  }
}
