package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.time.ConfirmedTime;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.copies.DiskVerdict;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.order.KeyOrder;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.kernel.Violations;
import dev.torc.protocol.command.Command;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The correct behaviour of a node around the core. Each mutant overrides one method with a wrong one. The core has no
 * code for mutants.
 */
public class Mutant {
  public static final Mutant NONE = new Mutant();

  private Optional<Invariant> sought = Optional.empty();

  /** Whether a run with this mutant breaks the invariant. The run ends at the first such violation. */
  public final boolean breaks(Invariant invariant, Consumer<Mutant> run) {
    sought = Optional.of(invariant);
    try {
      run.accept(this);
      return false;
    } catch (Violations.Sought found) {
      return true;
    } finally {
      sought = Optional.empty();
    }
  }

  final Optional<Invariant> sought() {
    return sought;
  }

  /** The random numbers of the coordinator. */
  public RandomGenerator ids(RandomGenerator random) {
    return random;
  }

  public CoordinatorConfig config() {
    return SimConfig.COORDINATOR;
  }

  public Threads threads(Threads drawn) {
    return drawn;
  }

  /** Whether links carry pings, and are closed when they are dead. */
  public boolean watchesLinks() {
    return true;
  }

  /** The terms with which a command runs. */
  public ConnectionTerms terms(ConnectionTerms ofConnection) {
    return ofConnection;
  }

  public CommandPath path(Command command, CommandPath chosen) {
    return chosen;
  }

  /** The order in which a command takes its place. */
  public KeyOrder order(KeyOrder ofConnection) {
    return ofConnection;
  }

  public Request asked(SimNode node, long id, Request request) {
    return request;
  }

  /** Maps the effects that the coordinator returns to those that are performed. Each message is a separate effect. */
  public List<Effect> effects(SimNode node, List<Effect> effects) {
    return effects;
  }

  /** Maps a step that arrived to the one that the ledger gets. */
  public BatchStep toLedger(SimNode node, BatchStep step) {
    return step;
  }

  public List<Ledger.Answered<Effect.Store>> perform(SimNode node, Ledger<Effect.Store> ledger,
      List<Ledger.Asked<Effect.Store>> steps) {
    return ledger.perform(steps, node.moment());
  }

  /** What a ledger tells the executors of its own node. */
  public List<NodeId> unsettled(Ledger<Effect.Store> ledger) {
    return ledger.unsettled();
  }

  /** The answer of a store, with the locks that its step has found. */
  public StoreAnswer beside(KeyLocks locks, StoreStep step, StoreAnswer answer, Moment now) {
    return locks.beside(step, answer, now);
  }

  /** Maps a message that arrived to those that the coordinator receives. */
  public List<PeerMessage.Single> received(SimNode node, PeerMessage.Single message) {
    return List.of(message);
  }

  public StoreAnswer perform(MemoryReplicaStore store, StoreStep step, Moment now) {
    return store.perform(List.of(step), now).getFirst();
  }

  /** Whether a step of an older epoch is refused. */
  public boolean comparesEpochs() {
    return true;
  }

  /** Whether messages of a node are refused that is no member any more. */
  public boolean refusesStrangers() {
    return true;
  }

  /** The ring by which requests choose their replicas. */
  public Ring coordinating(Ring ring) {
    return ring;
  }

  /** Connects a coordinator with what its node knows of lost writes. */
  public void gate(Coordinator coordinator, IntPredicate needsProof, Supplier<ProofState> state) {
    coordinator.onProof(needsProof, state);
  }

  /** The node follows a topology in which it may own other slots than before. */
  public void onOwners(SimNode node) {}

  /** The topology that a node proposes when it moves slots. */
  public Topology moved(Topology next) {
    return next;
  }

  /** What the node that moves slots knows of the others. */
  public Consumer<Progress> watch(Consumer<Progress> listener) {
    return listener;
  }

  /** The answer to a hint above the quota; empty if the store performs the step. */
  public Optional<StoreAnswer> withoutRoom(StoreStep step, StoreAnswer refusal) {
    return Optional.of(refusal);
  }

  /** The answer of a store that could not perform a step. */
  public StoreAnswer failed(StoreStep step) {
    return new StoreAnswer.Failed(StoreAnswer.Cause.DISK, "the disk fails");
  }

  public void sweep(MemoryReplicaStore store, Moment now, ExpiryListener listener) {
    store.sweepExpired(100, now, listener);
  }

  /** Some records on the disk went back to an earlier state. */
  public void onRecordsLost(MemoryReplicaStore store) {
    store.trees().rebuild(store.records());
  }

  /** The disk may have lost writes. */
  public void onRolledBack(MemoryReplicaStore store) {
    store.forgetActors();
  }

  /**
   * Whether the node learns from its peers that its disk is an older copy. It then starts as if it had lost its disk.
   */
  public boolean recognisesAnOlderCopy() {
    return true;
  }

  /** The slots in which the records and votes of an outdated directory still count. */
  public SlotSet salvaged(DiskVerdict verdict) {
    return verdict.salvaged();
  }

  /** What an outdated directory holds after its salvage. */
  public SimDirectory.Snapshot salvage(SimDirectory.Snapshot former, SimDirectory.Snapshot salvaged) {
    return salvaged;
  }

  /** The disk of a node, as its ledger sees it. */
  public Disk inLedger(Disk own) {
    return own;
  }

  /** The disk was replaced by an empty one or an older copy. */
  public void onForgotten(MemoryReplicaStore store) {
    store.forget(true);
  }

  /**
   * The node was down for longer than others keep hints for it.
   *
   * @param slots the slots that have keys
   */
  public void onAway(MemoryReplicaStore store, Collection<Integer> slots) {
    store.concern(slots);
    store.miss();
  }

  /** Whether the step is synced before its answer, whatever the disk's sync setting is. */
  public boolean isSynced(StoreStep step) {
    return step.isSynced();
  }

  public boolean answersBeforeSync() {
    return false;
  }

  public long clockSkewMillis() {
    return SimConfig.SKEW_MILLIS;
  }

  /**
   * How far ahead of its clock a node reserves clock readings on disk. If this were more than the clock limit, other
   * nodes would refuse its readings after a restart.
   */
  public long leaseMillis() {
    return 2_000;
  }

  public Change logged(SimNode node, Change change) {
    return change;
  }

  /** The closed time that a node uploads. */
  public long closeTime(Ledger<?> ledger, long millis) {
    return ledger.close(millis);
  }

  /** The settings of the reaper. */
  public ReapingConfig reaping(ReapingConfig config) {
    return config;
  }

  public ConfirmedTime time(ConfirmedTime confirmed) {
    return confirmed;
  }
}
