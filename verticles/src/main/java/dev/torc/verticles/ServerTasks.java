package dev.torc.verticles;

import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.node.tasks.NodeTasks;
import dev.torc.cluster.node.tasks.TaskConfig;
import dev.torc.cluster.node.tasks.TaskHost;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.cluster.repair.antientropy.AntiEntropyConfig;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.repair.hint.HintLimits;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.repair.recovery.CatchUpConfig;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.config.EngineException;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.script.NodeInterpreter;
import dev.torc.verticles.config.HintSettings;
import dev.torc.verticles.metrics.CatchUpReport;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the background tasks with the configuration, the engine and the reports of a real node. */
final class ServerTasks implements TaskHost {
  /** By default, hints may use a tenth of the disk. */
  private static final int PART_FOR_HINTS = 10;
  private static final long REQUEST_MILLIS = 5_000;
  /** Within this time, gossip has told all members of a node that started, and they have connected to it. */
  private static final long NOTICE_MILLIS = 2_000;
  /** Longer version vectors are shortened after nodes have left. An entry takes 16 bytes. */
  private static final int MAX_VERSION_ENTRIES = 8;
  /** A busy store drops some ten million deleted elements in this time. */
  private static final long DROP_MILLIS = 10 * 60_000;
  private static final int REAPED_AT_ONCE = 256;

  private static final String NO_EARLY_TOMBSTONES = "expiries";
  private static final Logger LOG = LoggerFactory.getLogger(ServerTasks.class);

  private final NodeState node;
  private final NodeInterpreter interpreter;
  private final LongConsumer outlived;
  private final Requirements requirements;
  private final CatchUpReport report;

  private ServerTasks(NodeState node, NodeInterpreter interpreter, LongConsumer outlived) {
    this.node = node;
    this.interpreter = interpreter;
    this.outlived = outlived;
    this.requirements = node.requirements();
    this.report = new CatchUpReport(node.upkeep(), member -> node.view().name(member));
  }

  /** @param outlived starts the node again, because its directory is not the latest; gets the node's generation */
  static List<BackgroundTask> of(NodeState node, NodeInterpreter interpreter, LongConsumer outlived) {
    node.engine().expired().want(node.notifications()::wantsExpired);
    var config = config(node);
    node.engine().limitHints(config.hints().maxBytes());
    node.engine().tombstones().allowGrace(config.reaping().graceMillis());
    return NodeTasks.of(config, new ServerTasks(node, interpreter, outlived));
  }

  private static TaskConfig config(NodeState node) {
    var all = node.config();
    long repairedBytes = all.antiEntropy().maxBytesPerSecond();
    long movedBytes = all.topology().maxBytesPerSecond();
    var catchUp = CatchUpConfig.of(all.peer().queueLimitBytes() / 2, all.request().maxTimeoutMillis(),
        all.maxClockSkewMillis(), repairedBytes, movedBytes);
    return new TaskConfig(new AntiEntropyConfig(all.antiEntropy().intervalMillis(), REQUEST_MILLIS, repairedBytes),
        hintLimits(node), catchUp, reaping(node), movedBytes, all.maxClockSkewMillis(), REQUEST_MILLIS, NOTICE_MILLIS,
        DROP_MILLIS, MAX_VERSION_ENTRIES);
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

  @Override
  public SlotStates slots() {
    return node.engine().slots();
  }

  @Override
  public Trees trees() {
    return node.engine().trees();
  }

  @Override
  public KnownDisks disks() {
    return node.engine().disks().known();
  }

  @Override
  public LedgerState ledger() {
    return node.engine().ledger();
  }

  @Override
  public Fitness diskFitness() {
    return node.engine().fitness();
  }

  @Override
  public long differences() {
    return node.engine().ledger().figures().differences() + node.events().of(Effect.Event.BATCH_ABORTED_DIFFERING);
  }

  @Override
  public int replicasOf(Key key) {
    return requirements.replicas(key);
  }

  @Override
  public List<Integer> replicaCounts() {
    return node.view().replicaCounts();
  }

  @Override
  public boolean isCatchingUp(NodeId peer) {
    return node.view().member(peer).filter(it -> it.fitness().has(Fitness.Trouble.CATCHING_UP)).isPresent();
  }

  @Override
  public boolean isMigrated() { return node.engine().isMigrated(); }

  @Override
  public boolean mayHaveEarlyTombstones() {
    return RocksEngine.kept(node.config().data(), NO_EARLY_TOMBSTONES).isEmpty();
  }

  @Override
  public void onNoEarlyTombstones() {
    Thread.startVirtualThread(() -> {
      try {
        node.engine().save(NO_EARLY_TOMBSTONES, new byte[1]);
      } catch (EngineException unsaved) {
        LOG.debug("the next start looks for early tombstones again", unsaved);
      }
    });
  }

  @Override
  public Optional<Expired> nextExpired() {
    return node.engine().expired().next();
  }

  @Override
  public Optional<Expired> nextExpiredAtPeer() {
    return node.notifications().nextExpired();
  }

  @Override
  public void onExpired(KeyEvent event) {
    node.notifications().onExpired(event);
  }

  @Override
  public Optional<Expired> nextOverdue() {
    return node.engine().expired().nextOverdue();
  }

  /** What has expired already reads as absent, so caches are invalidated whatever becomes of its removal. */
  @Override
  public Bytes beginRemoval(Key key) {
    node.notifications().onChanged(ChangedKeys.of(key), KeyEvents.NO_CLIENT);
    return interpreter.finding(key);
  }

  @Override
  public boolean onRemoved(Bytes reply) {
    return interpreter.onFound(reply);
  }

  @Override
  public void onCompared(PairRound round) {
    node.rounds().note(round);
  }

  @Override
  public void onHints(HintAnswer.Tally tally) {
    node.hints().onTally(tally);
  }

  @Override
  public void onAwaitedHints(AwaitedHints.State state) {
    node.upkeep().onAwaitedHints(state);
  }

  @Override
  public void onCatchUp(CatchUpState state) {
    report.accept(state);
  }

  @Override
  public void onProof(ProofState state) {
    node.engine().onProof(state);
    report.onProof(state);
  }

  @Override
  public void onProgress(Progress progress) {
    node.shared().onProgress(progress);
  }

  @Override
  public void onOutdated(NodeId peer) {
    LOG.warn("member {} knows a later state of this node than {} has", peer, node.config().data());
    outlived.accept(node.view().self().generation());
  }
}
