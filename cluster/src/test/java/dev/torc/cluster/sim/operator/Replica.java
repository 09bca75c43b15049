package dev.torc.cluster.sim.operator;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.commit.ledger.LedgerStore;
import dev.torc.cluster.commit.ledger.RecordTask;
import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.disk.Disk;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.Wholeness;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.cluster.sim.cluster.MemoryTaskHost;
import dev.torc.cluster.sim.cluster.SimNetwork;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The data of a running node: the real coordinator, ledger and background tasks, with their links to the peers. */
final class Replica implements LedgerStore {
  private final Node node;
  private final Site site;
  private final Volume volume;
  private final MemoryReplicaStore store;
  private final Coordinator coordinator;
  private final Upkeep upkeep;
  private final Ledger<Long> ledger;
  private final ArrayDeque<RecordTask.Done> done = new ArrayDeque<>();
  private final TreeMap<Long, Consumer<Outcome>> clients = new TreeMap<>();
  /** The nodes at the other ends of the open links, and of the incoming connections. */
  private final TreeMap<NodeId, Node> links = new TreeMap<>();
  private final List<Node> origins = new ArrayList<>();
  private Ring ring = Ring.empty();
  private ProofState proof = ProofState.NONE;
  private long requests;

  Replica(Node node) {
    this.node = node;
    this.site = node.site;
    this.volume = node.machine.volume;
    var clock = new HybridClock(Hlc.atMillis(site.now().wallMillis()), Site.SKEW_MILLIS);
    volume.open(clock);
    this.store = volume.store;
    this.ledger = new Ledger<>(this, new KeyLocks(new TreeMap<>(), new TreeMap<>()), Site.SKEW_MILLIS);
    volume.rows.forEach((name, value) -> ledger.load(name, value, site.now()));
    this.coordinator = new Coordinator(node.id, SimConfig.COORDINATOR, clock, ring, site.kernel.nextStream("replica"));
    coordinator.onSlots(store::isCatchingUp);
    coordinator.onFormat(Format.CURRENT);
    coordinator.onProof(store::needsProof, () -> proof);
    this.upkeep = new Upkeep(node.id, clock, site.kernel.nextStream("replica"),
        new Tasks().tasks(SimConfig.MANY_HINTS, SimConfig.calm(3, SimConfig.Sync.ALWAYS, 0).reaping()));
  }

  /** No client of this simulation sets an expiry, and no node judges its fitness. */
  private final class Tasks extends MemoryTaskHost implements LedgerState {
    private Tasks() {
      super(store);
    }

    @Override
    public LedgerState ledger() {
      return this;
    }

    @Override
    public long overdueAtMillis() {
      return ledger.overdueAtMillis();
    }

    @Override
    public boolean isMerging() { return false; }

    @Override
    public List<NodeId> unsettled() {
      return List.of();
    }

    @Override
    public boolean hasEntries() {
      return ledger.hasEntries();
    }

    @Override
    public Fitness diskFitness() {
      return Fitness.FIT;
    }

    @Override
    public long differences() {
      return ledger.figures().differences();
    }

    @Override
    public int replicasOf(Key key) {
      return 0;
    }

    @Override
    public List<Integer> replicaCounts() {
      return List.of(0);
    }

    @Override
    public boolean isCatchingUp(NodeId peer) {
      return links.containsKey(peer) && links.get(peer).replica.isCatchingUp();
    }

    @Override
    public void onExpired(KeyEvent event) {
      throw new AssertionError(event);
    }

    @Override
    public Bytes beginRemoval(Key key) {
      throw new AssertionError(key);
    }

    @Override
    public void onAwaitedHints(AwaitedHints.State state) {}

    @Override
    public void onProof(ProofState state) {
      proof = state;
    }

    @Override
    public void onProgress(Progress progress) {
      node.topologies.onProgress(progress);
    }

    @Override
    public void onOutdated(NodeId peer) {
      node.machine.post(node, start -> start.onOutlived(node.gossiper.self().generation(), node.gossiper.members()));
    }
  }

  boolean isCatchingUp() { return store.isCatchingUp(); }

  int links() {
    return links.size();
  }

  void onRing(Ring latest) {
    ring = latest;
    store.onRing(ring, node.id);
    apply(coordinator.onRing(ring, site.now()));
    apply(upkeep.onRing(ring, site.now()));
  }

  void onTick() {
    var peers = new TreeSet<>(links.keySet());
    node.gossiper.members().forEach(member -> peers.add(member.id()));
    peers.remove(node.id);
    peers.forEach(this::review);
    apply(coordinator.onTick(site.now()));
    apply(upkeep.onTick(site.now()));
    vote(List.of());
    if (volume.isNearlyFull() && proof.covers(store, ring, node.id)) {
      volume.deleteOutdated();
    }
  }

  /** A link is open while gossip hears the peer, and while that process admits this node. */
  private void review(NodeId peer) {
    var other = node.member(peer).filter(any -> node.gossiper.alive(peer))
        .flatMap(member -> site.running(Address.of(member)))
        .filter(it -> it.id.equals(peer) && it.replica.admits(node.id)).orElse(null);
    if (links.get(peer) != other && links.remove(peer) != null) {
      apply(coordinator.onPeerDown(peer, site.now()));
      apply(upkeep.onPeerDown(peer, site.now()));
    }
    if (other != null && links.put(peer, other) == null) {
      coordinator.onPeerUp(peer);
      apply(upkeep.onPeerUp(peer, site.now()));
    }
  }

  private boolean admits(NodeId peer) {
    return (!node.isInDoubt() || site.mutant == StartMutant.GOSSIPS_IN_DOUBT)
        && ring.topology().filter(it -> it.epoch() > Topology.FIRST_EPOCH && !it.hasMember(peer)).isEmpty();
  }

  void ask(Request request, Consumer<Outcome> then) {
    clients.put(++requests, then);
    apply(coordinator.onRequest(requests, request, site.now()));
  }

  void send(NodeId to, PeerMessage message) {
    var other = links.get(to);
    if (other != null) {
      deliver(other, message);
      return;
    }
    SimNetwork.parts(message).forEach(part -> later(() -> {
      apply(coordinator.onUndelivered(part.id(), site.now()));
      apply(upkeep.onUndelivered(part.id(), site.now()));
    }));
  }

  private void deliver(Node to, PeerMessage message) {
    site.send(node, to.machine.address, other -> {
      if (other == to) {
        to.replica.receive(node, message);
      }
    });
  }

  private void receive(Node from, PeerMessage message) {
    if (message instanceof PeerMessage.OfTopology it) {
      node.topologies.onMessage(it.from(), it.message());
    } else if (!SimNetwork.isAsk(message) || admits(from.id)) {
      if (!origins.contains(from)) {
        origins.add(from);
      }
      apply(coordinator.onPeerMessage(origins.indexOf(from), message, site.now()));
      apply(upkeep.onPeerMessage(message, site.now()));
    }
  }

  private void apply(List<Effect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case Effect.Send send -> send(send.to(), send.message());
        case Effect.Answer answer -> deliver(origins.get((int) answer.origin()), answer.message());
        case Effect.Store it when EpochStep.within(it.step()) instanceof BatchStep step ->
          later(() -> vote(List.of(new Ledger.Asked<>(it.ticket(), step))));
        case Effect.Store it when !fits(EpochStep.within(it.step())) ->
          later(() -> onStored(it.ticket(), new StoreAnswer.Failed(StoreAnswer.Cause.DISK, "the disk is nearly full")));
        case Effect.Store it -> later(() -> onStored(it.ticket(), perform(List.of(it.step())).getFirst()));
        case Effect.Reply reply -> clients.remove(reply.request()).accept(reply.outcome());
        case Effect.Announce announce -> site.count(announce.event().name());
        case Effect.Begin begin -> later(() -> ask(begin.request(),
            outcome -> later(() -> apply(upkeep.onOutcome(begin.ticket(), outcome, site.now())))));
        case Effect.Execute execute -> throw new AssertionError("no client sends an ordered command");
      }
    }
  }

  /** A slot that has lost its records takes its room when it ends its catching up. */
  private boolean fits(StoreStep step) {
    return !(step instanceof SlotStep.Complete it) || !store.wholeness(it.slot()).lacksPromises()
        || volume.takesRoom(it.slot());
  }

  private void vote(List<Ledger.Asked<Long>> steps) {
    ledger.perform(steps, site.now()).forEach(answered -> onStored(answered.to(), answered.answer()));
  }

  private void onStored(long ticket, StoreAnswer answer) {
    apply(coordinator.onStored(new long[] {ticket}, List.of(answer), site.now()));
    apply(upkeep.onStored(new long[] {ticket}, List.of(answer), site.now()));
  }

  private void later(Runnable event) {
    site.kernel.after(1, () -> {
      if (node.runs()) {
        event.run();
      }
    });
  }

  @Override
  public List<StoreAnswer> perform(List<StoreStep> steps) {
    return store.perform(steps, site.now());
  }

  @Override
  public void begin(List<RecordTask> tasks) {
    tasks.forEach(task -> done.add(new RecordTask.Done(task, perform(task.steps()))));
  }

  @Override
  public RecordTask.Done nextDone() {
    return done.poll();
  }

  @Override
  public Optional<StoreAnswer.Failed> write(List<Row> changed) {
    changed.forEach(row -> volume.rows.compute(row.name(), (name, before) -> row.value().orElse(null)));
    return Optional.empty();
  }

  @Override
  public Optional<Bytes> read(Bytes name) {
    return Optional.ofNullable(volume.rows.get(name));
  }

  @Override
  public Optional<String> refusal(boolean storesValue) {
    return Optional.empty();
  }

  @Override
  public Ring ring() {
    return ring;
  }

  @Override
  public long budgetBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public NodeId self() {
    return node.id;
  }

  @Override
  public Wholeness wholeness(int slot) {
    return store.wholeness(slot);
  }

  @Override
  public Disk disk() {
    return store.disks().known().of(node.id).latest();
  }

  @Override
  public boolean isInDoubt() { return node.isInDoubt(); }

  @Override
  public boolean holdsVotes() {
    return false;
  }
}
