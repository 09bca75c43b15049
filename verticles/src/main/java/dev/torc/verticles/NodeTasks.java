package dev.torc.verticles;

import dev.torc.cluster.antientropy.AntiEntropy;
import dev.torc.cluster.antientropy.AntiEntropyConfig;
import dev.torc.cluster.commit.decision.LedgerWatch;
import dev.torc.cluster.copies.DiskWatch;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.fitness.AwaitedHints;
import dev.torc.cluster.hint.HintLimits;
import dev.torc.cluster.hint.HintedHandoff;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Fitness;
import dev.torc.cluster.migration.EarlyExpiries;
import dev.torc.cluster.migration.Migration;
import dev.torc.cluster.notification.ChangedKeys;
import dev.torc.cluster.notification.ExpiryWatch;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.reaping.Baselines;
import dev.torc.cluster.reaping.CollectionExpiry;
import dev.torc.cluster.reaping.ElementSweep;
import dev.torc.cluster.reaping.Reaper;
import dev.torc.cluster.reaping.ReapingConfig;
import dev.torc.cluster.recovery.CatchUp;
import dev.torc.cluster.recovery.CatchUpConfig;
import dev.torc.cluster.recovery.LossWatch;
import dev.torc.cluster.storage.slot.ProofState;
import dev.torc.cluster.topology.GivenSlots;
import dev.torc.cluster.topology.MoveWatch;
import dev.torc.cluster.topology.NewSlots;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.script.NodeInterpreter;
import dev.torc.verticles.config.HintSettings;
import dev.torc.verticles.metrics.CatchUpReport;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the background tasks of a node, and connects those that depend on each other. */
final class NodeTasks {
  /** By default, hints may use a tenth of the disk. */
  private static final int PART_FOR_HINTS = 10;
  private static final long REQUEST_MILLIS = 5_000;
  /** Within this time, gossip has told all members of a node that started, and they have connected to it. */
  private static final long NOTICE_MILLIS = 2_000;
  /** Longer version vectors are shortened after nodes have left. An entry takes 16 bytes. */
  private static final int MOST_VERSION_ENTRIES = 8;
  /** A busy store drops some ten million deleted elements in this time. */
  private static final long DROP_MILLIS = 10 * 60_000;
  private static final int REAPED_AT_ONCE = 256;

  private static final String NO_EARLY_TOMBSTONES = "expiries";
  private static final Logger LOG = LoggerFactory.getLogger(NodeTasks.class);

  private NodeTasks() {}

  /** @param outlived starts the node again, because its directory is not the latest; gets the node's generation */
  static List<BackgroundTask> of(NodeState node, NodeInterpreter interpreter, LongConsumer outlived) {
    var settings = node.config().antiEntropy();
    var config = new AntiEntropyConfig(settings.intervalMillis(), REQUEST_MILLIS, settings.maxBytesPerSecond());
    var report = new CatchUpReport(node.upkeep(), member -> node.view().name(member));
    var catchUp = catchUp(node, report);
    node.engine().expired().want(node.notifications()::wantsExpired);
    return List.of(new AntiEntropy(config, node.engine().trees(), catchUp::isTakingIn, node.rounds()::note),
        new HintedHandoff(hintLimits(node), replicasOf(node), node.hints()::onTally),
        new AwaitedHints(() -> differences(node), node.engine()::fitness, node.upkeep()::onAwaitedHints),
        earlyExpiries(node),
        new NewSlots(node.engine().slots(), () -> node.view().replicaCounts()),
        lossWatch(node, catchUp, report), catchUp,
        new GivenSlots(node.engine().trees(), replicasOf(node), node.config().topology().maxBytesPerSecond()),
        new MoveWatch(() -> node.view().replicaCounts(), NOTICE_MILLIS, node.shared()::onProgress),
        new Migration(node.engine()::isMigrated, replicasOf(node)),
        new DiskWatch(node.engine().disks()::known, REQUEST_MILLIS, peer -> {
          LOG.warn("member {} knows a later state of this node than {} has", peer, node.config().data());
          outlived.accept(node.view().self().generation());
        }),
        new Reaper(reaping(node), replicasOf(node)), new LedgerWatch(node.engine().ledger()),
        new ElementSweep(DROP_MILLIS),
        new CollectionExpiry(node.engine().expired()::nextOverdue, key -> finding(key, node, interpreter),
            interpreter::onFound,
            replicasOf(node)),
        new ExpiryWatch(node.engine().expired()::next, node.notifications()::nextExpired, replicasOf(node),
            node.notifications()::onExpired),
        new Baselines(reaping(node), replicasOf(node), MOST_VERSION_ENTRIES));
  }

  private static long differences(NodeState node) {
    return node.engine().ledger().figures().differences() + node.events().of(Effect.Event.BATCH_ABORTED_DIFFERING);
  }

  /** What has expired already reads as absent, so caches are invalidated whatever becomes of its removal. */
  private static Bytes finding(Key key, NodeState node, NodeInterpreter interpreter) {
    node.notifications().onChanged(ChangedKeys.of(key), KeyEvents.NO_CLIENT);
    return interpreter.finding(key);
  }

  private static BackgroundTask earlyExpiries(NodeState node) {
    if (RocksEngine.kept(node.config().data(), NO_EARLY_TOMBSTONES).isPresent()) {
      return context -> {};
    }
    return new EarlyExpiries(replicasOf(node), node.config().maxClockSkewMillis(),
        () -> Thread.startVirtualThread(() -> {
          try {
            node.engine().save(NO_EARLY_TOMBSTONES, new byte[1]);
          } catch (EngineException unsaved) {
            LOG.debug("the next start looks for early tombstones again", unsaved);
          }
        }));
  }

  private static HintLimits hintLimits(NodeState node) {
    var hint = node.config().hint();
    var figures = node.engine().figures();
    long tenth = (figures.usableDiskBytes() + figures.diskBytes()) / PART_FOR_HINTS;
    return new HintLimits(hint.maxAgeMillis(), hint.maxBytes() == HintSettings.AUTO ? tenth : hint.maxBytes(),
        longestMillis(node));
  }

  /** The longest time for which a message with an old value can be on its way. */
  private static long longestMillis(NodeState node) {
    return Math.max(REQUEST_MILLIS, node.config().request().maxTimeoutMillis());
  }

  private static ReapingConfig reaping(NodeState node) {
    var reaping = node.config().reaping();
    // A node that holds the old value may send it until its own deadline. The message may then take as long again.
    long lateMillis = 2 * longestMillis(node) + 2 * node.config().maxClockSkewMillis();
    return new ReapingConfig(reaping.graceMillis(), lateMillis, reaping.intervalMillis(),
        node.config().request().timeoutMillis(), REAPED_AT_ONCE);
  }

  static ToIntFunction<Key> replicasOf(NodeState node) {
    return node.requirements()::replicas;
  }

  private static LossWatch lossWatch(NodeState node, CatchUp catchUp, CatchUpReport report) {
    Consumer<ProofState> listener = catchUp::onProof;
    return new LossWatch(node.engine().slots(), () -> node.view().replicaCounts(),
        peer -> node.view().member(peer).filter(it -> it.fitness().has(Fitness.Trouble.CATCHING_UP)).isPresent(),
        listener.andThen(report::onProof));
  }

  private static CatchUp catchUp(NodeState node, CatchUpReport report) {
    var engine = node.engine();
    var config = CatchUpConfig.of(node.config().peer().queueLimitBytes() / 2,
        node.config().request().maxTimeoutMillis(), node.config().maxClockSkewMillis(),
        node.config().antiEntropy().maxBytesPerSecond(), node.config().topology().maxBytesPerSecond());
    return new CatchUp(config, engine.slots(), engine.trees(), () -> node.view().replicaCounts(),
        engine.disks()::known, report);
  }
}
