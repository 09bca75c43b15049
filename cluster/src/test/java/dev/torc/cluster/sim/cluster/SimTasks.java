package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.function.Consumer;

/** Connects the background tasks of one process with its simulated node. */
final class SimTasks extends MemoryTaskHost {
  private final SimNode node;
  private final SimCluster cluster;
  private final Consumer<Progress> progress;
  private ProofState proof = ProofState.NONE;
  private AwaitedHints.State awaitedHints = AwaitedHints.State.NONE;
  private long differingBatches;

  SimTasks(SimNode node) {
    super(node.disk().store());
    this.node = node;
    this.cluster = node.cluster();
    this.progress = cluster.mutant().watch(node.topology()::onProgress);
  }

  List<BackgroundTask> all() {
    return tasks(cluster.hintLimits(),
        cluster.mutant().reaping(cluster.config().reaping()));
  }

  ProofState proof() {
    return proof;
  }

  AwaitedHints.State awaitedHints() {
    return awaitedHints;
  }

  void onEvent(Effect.Event event) {
    differingBatches += event == Effect.Event.BATCH_ABORTED_DIFFERING ? 1 : 0;
  }

  @Override
  public LedgerState ledger() {
    return node.disk().ledger();
  }

  @Override
  public Fitness diskFitness() {
    return node.disk().fitness();
  }

  @Override
  public long differences() {
    return node.disk().ledger().figures().differences() + differingBatches;
  }

  @Override
  public int replicasOf(Key key) {
    return cluster.replicasOf(key);
  }

  @Override
  public List<Integer> replicaCounts() {
    return cluster.replicaCounts().inUse();
  }

  /** Stands for the fitness that gossip spreads. */
  @Override
  public boolean isCatchingUp(NodeId peer) {
    var store = cluster.node(cluster.indexOf(peer)).disk().store();
    return store != null && store.isCatchingUp() && cluster.oracle().slots().stream()
        .anyMatch(slot -> store.needsProof(slot) && cluster.ring().preferenceList(slot).isOwner(peer));
  }

  @Override
  public void onExpired(KeyEvent event) {
    cluster.expiries().onAnnounced(event.key());
    var sent = new Expired(event.key(), node.moment().wallMillis());
    cluster.nodes().stream().filter(peer -> !peer.equals(node))
        .forEach(peer -> cluster.network().sendNotice(node, peer, () -> peer.tasks().onExpiredAtPeer(sent)));
  }

  @Override
  public Bytes beginRemoval(Key key) {
    return cluster.expiries().beginRemoval(key, cluster.kernel().now());
  }

  @Override
  public void onAwaitedHints(AwaitedHints.State state) {
    awaitedHints = state;
  }

  @Override
  public void onProof(ProofState state) {
    proof = state;
  }

  @Override
  public void onProgress(Progress latest) {
    progress.accept(latest);
  }

  @Override
  public void onOutdated(NodeId peer) {
    node.directory().onOutdated();
  }
}
