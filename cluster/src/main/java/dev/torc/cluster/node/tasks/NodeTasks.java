package dev.torc.cluster.node.tasks;

import dev.torc.cluster.commit.decision.LedgerWatch;
import dev.torc.cluster.membership.copies.DiskWatch;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.topology.GivenSlots;
import dev.torc.cluster.membership.topology.MoveWatch;
import dev.torc.cluster.membership.topology.NewSlots;
import dev.torc.cluster.pubsub.notification.ExpiryWatch;
import dev.torc.cluster.repair.antientropy.AntiEntropy;
import dev.torc.cluster.repair.hint.HintedHandoff;
import dev.torc.cluster.repair.migration.EarlyExpiries;
import dev.torc.cluster.repair.migration.Migration;
import dev.torc.cluster.repair.reaping.Baselines;
import dev.torc.cluster.repair.reaping.CollectionExpiry;
import dev.torc.cluster.repair.reaping.ElementSweep;
import dev.torc.cluster.repair.reaping.Reaper;
import dev.torc.cluster.repair.recovery.CatchUp;
import dev.torc.cluster.repair.recovery.LossWatch;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import java.util.List;

/** Creates the background tasks of a node, and connects those that depend on each other. */
public final class NodeTasks {
  private NodeTasks() {}

  /** In the order in which they get each event. */
  public static List<BackgroundTask> of(TaskConfig config, TaskHost host) {
    var catchUp = new CatchUp(config.catchUp(), host.slots(), host.trees(), host::replicaCounts, host::disks,
        host::onCatchUp);
    return List.of(
        new AntiEntropy(config.antiEntropy(), host.trees(), () -> catchUp.isTakingIn() || host.ledger().isMerging(),
            host::onCompared),
        new HintedHandoff(config.hints(), host::replicasOf, host::onHints),
        new AwaitedHints(host::differences, host::diskFitness, host::onAwaitedHints),
        host.mayHaveEarlyTombstones()
            ? new EarlyExpiries(host::replicasOf, config.maxSkewMillis(), host::onNoEarlyTombstones)
            : context -> {},
        new NewSlots(host.slots(), host::replicaCounts),
        new LossWatch(host.slots(), host::replicaCounts, host::isCatchingUp, state -> {
          catchUp.onProof(state);
          host.onProof(state);
        }),
        catchUp,
        new GivenSlots(host.trees(), host::replicasOf, config.movedBytesPerSecond()),
        new MoveWatch(host::replicaCounts, config.noticeMillis(), host::onProgress),
        new Migration(host::isMigrated, host::replicasOf),
        new DiskWatch(host::disks, config.requestMillis(), host::onOutdated),
        new Reaper(config.reaping(), host::replicasOf),
        new LedgerWatch(host.ledger()),
        new ElementSweep(config.dropMillis()),
        new CollectionExpiry(host::nextOverdue, host::beginRemoval, host::onRemoved, host::replicasOf,
            config.requestMillis()),
        new ExpiryWatch(host::nextExpired, host::nextExpiredAtPeer, host::replicasOf, host::onExpired),
        new Baselines(config.reaping(), host::replicasOf, config.maxVersionEntries()));
  }
}
