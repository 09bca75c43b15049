package dev.torc.cluster.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.sim.Simulation;
import dev.torc.cluster.sim.cluster.Mutant;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.SimKernel;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A deletion reaches one replica late, through a read repair, and is only in its memory. Now all replicas hold the
 * deletion and remove it. Then this replica loses its power. The old value must not return.
 */
@Tag("system")
class RemovedTooSoonTest {
  private static final int SEEDS = 10;
  private static final int FIRST = 0;
  private static final int SECOND = 1;
  private static final int LATE = 2;
  private static final Key KEY = Key.of(Bytes.of("key"));

  @Test
  void whatIsForgottenByAllComesBackFromNoDisk() {
    assertThat(found(Mutant::new)).isEmpty();
  }

  @Test
  void aReplicaMustNotSayThatItHoldsADeletionBeforeItIsOnItsDisk() {
    assertThat(found(InspectsMemory::new)).contains(Invariant.NOTHING_SUPERSEDED_RETURNS);
  }

  private static void run(SimCluster cluster) {
    at(cluster, 300, () -> write(cluster, Level.ALL));
    // Only the process restarts, so everything that it wrote is on its disk.
    at(cluster, 1_000, () -> cluster.node(LATE).stop(false));
    at(cluster, 1_200, cluster.node(LATE)::start);
    at(cluster, 2_500, () -> {
      isolate(cluster, LATE, FIRST);
      isolate(cluster, LATE, SECOND);
    });
    at(cluster, 3_500, () -> delete(cluster));
    // The hint is given up. Delivering it would sync the deletion at its owner.
    at(cluster, 4_500, () -> cluster.node(FIRST).disk().store().hints().all().clear());
    at(cluster, 5_000, cluster.network()::heal);
    // The deletion is old enough. All replicas have held it for longer than a message can be late. No disk syncs by
    // itself.
    at(cluster, 12_500, () -> read(cluster, FIRST));
    at(cluster, 27_000, () -> cluster.node(LATE).stop(true));
    at(cluster, 27_200, cluster.node(LATE)::start);
    for (int node = FIRST; node <= LATE; node++) {
      int asked = node;
      at(cluster, 41_000 + node, () -> read(cluster, asked));
    }
    cluster.kernel().runUntil(46_000);
  }

  private static void read(SimCluster cluster, int node) {
    cluster.clients().ask(node, Asked.read(KEY, Level.ALL), -1, false, outcome -> {});
  }

  private static void write(SimCluster cluster, Level level) {
    long write = cluster.clients().nextWrite();
    cluster.clients().ask(FIRST, Asked.write(KEY, Content.of(WriteNumbers.value(write, 0)), level), write,
        false, outcome -> {});
  }

  private static void delete(SimCluster cluster) {
    long write = cluster.clients().nextWrite();
    cluster.clients().ask(FIRST, Asked.write(KEY, WriteNumbers.tombstone(write), Level.QUORUM), write, false,
        outcome -> {});
  }

  /** Reports what is in memory, whether it is synced or not, and does not sync for the reaper's census either. */
  private static final class InspectsMemory extends Mutant {
    @Override
    public boolean isSynced(StoreStep step) {
      return !(step instanceof ReapStep || step instanceof DiskStep) && super.isSynced(step);
    }
  }

  private static Set<Invariant> found(Supplier<Mutant> mutant) {
    var found = EnumSet.noneOf(Invariant.class);
    for (long seed = 1; seed <= SEEDS; seed++) {
      var cluster = new SimCluster(new SimKernel(seed, false), SimConfig.calm(3, SimConfig.Sync.NO, 400), mutant.get());
      cluster.nodes().forEach(SimNode::start);
      cluster.links().look(1);
      Simulation.tick(cluster);
      at(cluster, 26_900, () -> assertThat(records(cluster)).as("removed by all replicas").isEmpty());
      run(cluster);
      found.addAll(cluster.violations().found().keySet());
    }
    return found;
  }

  private static List<StoredRecord> records(SimCluster cluster) {
    return cluster.nodes().stream().map(node -> node.disk().store().records().get(KEY)).filter(Objects::nonNull)
        .toList();
  }

  private static void at(SimCluster cluster, long millis, Runnable what) {
    cluster.kernel().after(millis, what);
  }

  private static void isolate(SimCluster cluster, int one, int other) {
    cluster.network().cut(one, other);
    cluster.network().cut(other, one);
  }
}
