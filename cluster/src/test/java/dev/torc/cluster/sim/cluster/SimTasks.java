package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.antientropy.AntiEntropy;
import dev.torc.cluster.commit.decision.LedgerWatch;
import dev.torc.cluster.copies.DiskWatch;
import dev.torc.cluster.hint.HintedHandoff;
import dev.torc.cluster.reaping.Baselines;
import dev.torc.cluster.reaping.ElementSweep;
import dev.torc.cluster.reaping.Reaper;
import dev.torc.cluster.recovery.CatchUp;
import dev.torc.cluster.recovery.CatchUpConfig;
import dev.torc.cluster.recovery.LossWatch;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.storage.slot.ProofState;
import dev.torc.cluster.topology.GivenSlots;
import dev.torc.cluster.topology.MoveWatch;
import dev.torc.cluster.topology.NewSlots;
import dev.torc.cluster.topology.Progress;
import dev.torc.cluster.upkeep.BackgroundTask;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The background tasks of a node, with intervals that fit the simulation. */
final class SimTasks {
  /** Longer version vectors are shortened. */
  private static final int MOST_ENTRIES = 2;

  private SimTasks() {}

  /**
   * @param ceiling a clock reading that the node has not reached yet
   * @param progress gets what the node knows of slots that are moving
   * @param proof gets what the node knows of slots that have lost synced writes
   */
  static List<BackgroundTask> of(SimCluster cluster, SimDisk disk, long ceiling, Consumer<Progress> progress,
      Consumer<ProofState> proof) {
    Supplier<List<Integer>> counts = () -> cluster.replicaCounts().inUse();
    var config = new CatchUpConfig(4, 300, 20_000, SimConfig.COORDINATOR.timeoutMillis(),
        SimConfig.COORDINATOR.timeoutMillis(), SimConfig.SKEW_MILLIS, 1 << 20, 1 << 20);
    var catchUp = new CatchUp(config, disk.store(), disk.store().trees(), counts, disk.store().disks()::known,
        state -> {});
    var tasks = new ArrayList<>(List.of(
        new AntiEntropy(SimConfig.ANTI_ENTROPY, disk.store().trees(), catchUp::isTakingIn, round -> {}),
        new HintedHandoff(cluster.hasFewHints() ? SimConfig.FEW_HINTS : SimConfig.MANY_HINTS, cluster::replicasOf,
            tally -> {}),
        new LossWatch(disk.store(), counts, peer -> hasLostSlots(cluster, peer),
            proof.andThen(catchUp::onProof)),
        new DiskWatch(disk.store().disks()::known, SimConfig.COORDINATOR.timeoutMillis(),
            peer -> disk.directory().onOutdated()),
        catchUp, new LedgerWatch(disk.ledger()),
        new Reaper(cluster.mutant().reaping(cluster.config().reaping()), cluster::replicasOf)));
    if (!cluster.oracle().followsAll()) {
      tasks.add(new ElementSweep(0));
    }
    if (cluster.moves()) {
      tasks.add(new Baselines(cluster.mutant().reaping(cluster.config().reaping()), cluster::replicasOf, MOST_ENTRIES));
      tasks.addAll(List.of(new NewSlots(disk.store(), counts),
          new GivenSlots(disk.store().trees(), cluster::replicasOf, 1 << 20),
          new MoveWatch(counts, SimLinks.NOTICE_MILLIS, cluster.mutant().watch(progress))));
    }
    return tasks;
  }

  /** Stands for the fitness that gossip spreads. */
  private static boolean hasLostSlots(SimCluster cluster, NodeId peer) {
    var node = cluster.node(cluster.indexOf(peer));
    var store = node.disk().store();
    return store != null && store.isCatchingUp() && cluster.oracle().slots().stream()
        .anyMatch(slot -> store.needsProof(slot) && cluster.ring().preferenceList(slot).isOwner(peer));
  }
}
