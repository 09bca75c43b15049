package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember.Standing;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.time.BackgroundTicks;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyChange;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.runtime.effect.Bundles;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.effect.SingleEffects;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A machine with its own clock and disk. While it is up, it runs one process: the real coordinator, surrounded by
 * simulated parts.
 */
public final class SimNode {
  private static final long NOON = 1_700_000_000_000L;
  private static final long LOOKS_MILLIS = 1_000;
  private static final long LONGEST_ROUND_MILLIS = 30;

  private final SimCluster cluster;
  private final RandomStream random;
  private final int index;
  private NodeId id;
  private final SimDisk disk;
  private final SimDirectory directory;
  private final long steadyBase;
  private final List<Runnable> backlog = new ArrayList<>();
  private final SimInbox inbox;
  private final Threads threads;
  private long offsetMillis;
  private long greatestWallMillis;
  private long ceiling;
  private Ring ring;
  private boolean up;
  private int starts;
  private long startedAt;
  private boolean isGivenUp;
  private boolean isJoining;
  private boolean paused;
  private HybridClock storeClock;
  private SimLoops loops;
  private SimWaiters waiters;
  private Upkeep upkeep;
  private BackgroundTicks backgroundTicks;
  private SimPlacement placement;
  /** What a node without {@link #gossip} has spread last. */
  private Fitness reported = Fitness.FIT;
  private SimTasks tasks;
  /** The tickets of the open requests of background tasks, by their ids. These are below those of clients. */
  private final Map<Long, Long> ownTickets = new HashMap<>();
  private long lastOwnRequest = Clients.NO_CLIENT;

  /** Null unless the run checks liveness. */
  private SimGossip gossip;
  private final SimTopology topology;

  SimNode(SimCluster cluster, int index, NodeId id) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("node", index);
    this.index = index;
    this.id = id;
    this.threads = cluster.mutant().threads(cluster.config().drawsThreads() ? Threads.draw(random) : Threads.ONE);
    this.inbox = new SimInbox(this);
    this.disk = new SimDisk(cluster, this);
    this.directory = new SimDirectory(cluster, this);
    this.steadyBase = random.between(0, 1_000_000);
    this.topology = new SimTopology(cluster, this);
  }

  public int index() {
    return index;
  }

  public NodeId id() {
    return id;
  }

  public SimCluster cluster() {
    return cluster;
  }

  public SimDisk disk() {
    return disk;
  }

  public SimDirectory directory() {
    return directory;
  }

  /** That of the first event loop. */
  public Coordinator coordinator() {
    return loops.first().coordinator();
  }

  public List<Coordinator> coordinators() {
    return loops.coordinators();
  }

  Admission admissionOf(long line) {
    return loops.of(line).admission();
  }

  public SimWaiters waiters() {
    return waiters;
  }

  public Upkeep upkeep() {
    return upkeep;
  }

  public SimTopology topology() {
    return topology;
  }

  public Threads threads() {
    return threads;
  }

  SimLoops loops() {
    return loops;
  }

  SimTasks tasks() {
    return tasks;
  }

  SimPlacement placement() {
    return placement;
  }

  /** What the node reports of itself. */
  public Fitness fitness() {
    return gossip == null ? reported : gossip.fitness();
  }

  public boolean isUp() { return up; }

  public boolean isAwake() { return up && !paused; }

  /** Whether it started some time ago, so that it knows which peers are up. */
  boolean knowsItsPeers() {
    return cluster.kernel().now() - startedAt >= LOOKS_MILLIS;
  }

  public Moment moment() {
    var machine = machine();
    return gossip == null ? machine : gossip.time().at(machine.steadyMillis(), machine.wallMillis());
  }

  Moment machine() {
    long now = cluster.kernel().now();
    return new Moment(steadyBase + now, NOON + now + offsetMillis);
  }

  public void setClock(long offset) {
    offsetMillis = offset;
    note();
  }

  /** The store compares steps with the new topology from now on. */
  void follow(Topology latest) {
    ring = cluster.ringOf(latest);
    disk.store().onOwners(ring, id);
    cluster.mutant().onOwners(this);
    turnAll(coordinator -> coordinator.onRing(cluster.mutant().coordinating(ring), moment()));
    turn(() -> upkeep.onRing(ring, moment()));
  }

  /** The ring that this node follows. */
  public Ring ring() {
    return ring;
  }

  /** An operator declares the node dead. If it does not return in time, its data is lost. */
  public TopologyChange giveUp() {
    isGivenUp = true;
    return new OperatorChange.Stand(id, Standing.DEAD);
  }

  /** The node is no member any more. Its machine gets another disk, and joins as a new node. */
  void leave() {
    cluster.kernel().trace(() -> index + " left the cluster");
    disk.changes().uploadLast();
    stop(false);
    cluster.links().drop(index);
    id = cluster.newId(index);
    disk.replace(isGivenUp);
    isGivenUp = false;
    isJoining = true;
    cluster.kernel().after(random.between(500, 2_000), topology::join);
  }

  /** A node that was removed while it had no disk hears of that only when it is started. */
  public void revive() {
    if (!up && isMember()) {
      start();
    } else if (!up && !isJoining) {
      leave();
    }
  }

  /** Whether it is a member, so that its process may run. */
  public boolean isMember() {
    return !cluster.moves() || topology.latest().hasMember(id);
  }

  public void start() {
    up = true;
    isJoining = false;
    startedAt = cluster.kernel().now();
    gossip = cluster.gossips() ? new SimGossip(this) : null;
    ring = cluster.moves() ? cluster.ringOf(topology.start()) : cluster.ring();
    note();
    long floor = ceiling;
    storeClock = new HybridClock(ceiling, cluster.mutant().clockSkewMillis());
    lease();
    disk.open(storeClock);
    disk.store().onOwners(ring, id);
    tasks = new SimTasks(this);
    loops = new SimLoops(threads.loops(), number -> newLoop(number, floor),
        cluster.kernel().stream("loops", starts * 100 + index));
    loops.all().forEach(SimLoop::quicken);
    placement = new SimPlacement(this);
    backgroundTicks = new BackgroundTicks(() -> turn(() -> upkeep.onTick(moment())),
        () -> upkeep.isBusy(moment()));
    waiters = new SimWaiters(this);
    upkeep = new Upkeep(id, loops.first().clock(), cluster.kernel().stream("upkeep", starts++ * 100 + index),
        tasks.all());
    upkeep.follow(loops.first().coordinator().estimates(), SimConfig.COORDINATOR.timeoutMillis());
    disk.store().trees().setComplete(cluster.compares());
    perform(loops.first(), upkeep.onRing(ring, moment()));
    cluster.links().forget(index);
    if (cluster.gossips()) {
      // A request that is lost without notice must fail. But no real connection outlives its process.
      cluster.links().drop(index);
    }
  }

  public ProofState proof() {
    return tasks == null ? ProofState.NONE : tasks.proof();
  }

  private SimLoop newLoop(int number, long floor) {
    var clock = new HybridClock(floor, cluster.mutant().clockSkewMillis());
    var coordinator = new Coordinator(id, cluster.coordinatorConfig(), clock, cluster.mutant().coordinating(ring),
        cluster.mutant().ids(cluster.kernel().nextStream("coordinator " + index)));
    coordinator.onSlots(disk.store()::isCatchingUp);
    coordinator.onLedger(disk.ledger());
    cluster.mutant().gate(coordinator, disk.store()::needsProof, this::proof);
    coordinator.onPolicies(cluster.requirements());
    coordinator.onFormat(Format.CURRENT);
    coordinator.reportWaits(request -> cluster.clients().onWait(request));
    return new SimLoop(this, number, coordinator, clock);
  }

  /** The process ends. If the power fails too, the disk loses some of the writes that were not synced. */
  public void stop(boolean powerFails) {
    up = false;
    paused = false;
    backlog.clear();
    loops.all().forEach(SimLoop::stop);
    disk.close();
    cluster.clients().onNodeDown(index);
    if (powerFails) {
      disk.losePower();
    }
  }

  public void pause() {
    paused = up;
  }

  public void resume() {
    cluster.links().onResumed(index);
    paused = false;
    var waiting = List.copyOf(backlog);
    backlog.clear();
    // One of the events may end the process.
    waiting.stream().takeWhile(event -> up).forEach(Runnable::run);
  }

  void useLoopOf(long line) {
    loops.use(line);
  }

  public void onRequest(long request, Request asked) {
    whenAwake(() -> turn(loopFor(asked),
        coordinator -> coordinator.onRequest(request, cluster.mutant().asked(this, request, asked), moment())));
  }

  /** The requests of one command. */
  void onRequests(long[] requests, List<Request> asked) {
    whenAwake(() -> turn(loopFor(asked.getFirst()), coordinator -> {
      var wanted = new ArrayList<Request>();
      for (int i = 0; i < requests.length; i++) {
        wanted.add(cluster.mutant().asked(this, requests[i], asked.get(i)));
      }
      return coordinator.onRequests(requests, wanted, moment());
    }));
  }

  private SimLoop loopFor(Request request) {
    var loop = loops.takeFor(request);
    loop.quicken();
    return loop;
  }

  /** A client sends the latest clock reading that it has seen. */
  public void onSeen(long hlc) {
    whenAwake(() -> loops.ofNextClient().coordinator().onSeen(hlc, moment()));
  }

  public SimInbox inbox() {
    return inbox;
  }

  void onUndelivered(long message) {
    whenAwake(() -> {
      turn(loops.asker(message), coordinator -> coordinator.onUndelivered(message, moment()));
      turn(() -> upkeep.onUndelivered(message, moment()));
    });
  }

  public void onStored(long[] tickets, List<StoreAnswer> answers) {
    whenAwake(() -> {
      for (var loop : loops.all()) {
        var own = new StoredAnswers();
        for (int i = 0; i < tickets.length; i++) {
          if (loops.asker(tickets[i]) == loop) {
            own.add(tickets[i], answers.get(i));
          }
        }
        if (!own.answers().isEmpty()) {
          turn(loop, coordinator -> coordinator.onStored(own.tickets(), own.answers(), moment()));
          loop.endTurn();
        }
      }
      turn(() -> upkeep.onStored(tickets, answers, moment()));
    });
  }

  void onPeerUp(int peer) {
    loops.all().forEach(loop -> loop.onPeerUp(cluster.node(peer)));
  }

  void onPeerDown(int peer) {
    loops.all().forEach(loop -> loop.onPeerDown(peer));
  }

  void onLinkUp(SimLoop loop, SimNode peer) {
    loop.coordinator().onPeerUp(peer.id);
    if (loop.number() == 0) {
      cluster.kernel().trace(() -> index + " peer up " + peer.index);
      if (cluster.moves()) {
        topology.onPeerUp(peer.index);
      }
      turn(() -> upkeep.onPeerUp(peer.id, moment()));
    }
  }

  void onLinkDown(SimLoop loop, SimNode peer) {
    if (loop.number() > 0) {
      turn(loop, coordinator -> coordinator.onPeerDown(peer.id, moment()));
      return;
    }
    cluster.kernel().trace(() -> index + " peer down " + peer.index);
    if (cluster.moves()) {
      topology.onPeerDown(peer.index);
    }
    turn(loop, coordinator -> coordinator.onPeerDown(peer.id, moment()));
    turn(() -> upkeep.onPeerDown(peer.id, moment()));
  }

  /** The links of all event loops to the peer. */
  Stream<SimLink> links(int peer) {
    return up ? loops.all().stream().flatMap(loop -> loop.link(peer).stream()) : Stream.empty();
  }

  void onTick(SimLoop loop) {
    turn(loop, coordinator -> coordinator.onTick(moment()));
    if (loop.number() == 0) {
      backgroundTicks.onTick(moment().steadyMillis());
    }
  }

  /** The timers of the threads beside the event loops. */
  public void tick() {
    if (isAwake()) {
      if (gossip != null) {
        gossip.onTick(machine());
      }
      disk.ledger().performWaiting();
      if (cluster.moves()) {
        topology.onTick();
      }
      coordinators().forEach(this::checkQueues);
    }
  }

  private void checkQueues(Coordinator coordinator) {
    int open = coordinator.open();
    int calls = coordinator.openCalls() + upkeep.open();
    cluster.violations().check(
        open <= SimConfig.MOST_OPEN && calls + disk.queued() / loops.all().size() <= SimConfig.MOST_CALLS,
        Invariant.QUEUES_ARE_BOUNDED, () -> "node " + index + " has " + open + " operations and " + calls
            + " calls open and " + disk.queued() + " steps queued");
  }

  /** Tasks that a node does once a second. */
  public void keepHouse() {
    if (isAwake()) {
      lease();
      disk.sweep();
      waiters.onSecond();
      reportPlacement();
      if (cluster.moves()) {
        topology.ask(cluster.node(random.nextInt(cluster.nodes().size())));
      }
    }
  }

  /** Without {@link #gossip}, a node reports only that it is remote or saturated, and the end of that. */
  private void reportPlacement() {
    placement.onSecond();
    var present = placement.applyTo(Fitness.FIT);
    if (gossip == null && !(present.equals(Fitness.FIT) && reported.equals(Fitness.FIT))) {
      reported = present;
      SimGossip.spread(this, present);
    }
  }

  /** The reserved clock readings were on the lost disk. */
  void forgetLease() {
    ceiling = 0;
  }

  /** A store reserves its reading before it lends a dot. */
  void onLent(Dot dot) {
    ceiling = Math.max(ceiling, dot.hlc());
  }

  private void lease() {
    ceiling = Math.max(ceiling, Hlc.atMillis(moment().wallMillis() + cluster.mutant().leaseMillis()));
  }

  /** An event of the background tasks. */
  void turn(Supplier<List<Effect>> event) {
    perform(loops.first(), effectsOf(event));
  }

  private void turnAll(Function<Coordinator, List<Effect>> event) {
    loops.all().forEach(loop -> turn(loop, event));
  }

  void turn(SimLoop loop, Function<Coordinator, List<Effect>> event) {
    var effects = effectsOf(() -> event.apply(loop.coordinator()));
    cluster.costs().onEffects(id, effects);
    loops.onEffects(loop, effects);
    perform(loop, effects);
    loop.afterEvent();
  }

  private List<Effect> effectsOf(Supplier<List<Effect>> event) {
    try {
      return event.get();
    } catch (RuntimeException thrown) {
      onThrown(thrown);
      return List.of();
    }
  }

  void onThrown(Throwable thrown) {
    var cause = thrown.getCause() == null ? thrown : thrown.getCause();
    cluster.kernel().trace(() -> index + " throws " + stackOf(cause));
    cluster.violations().report(Invariant.NEVER_THROWS, stackOf(cause));
  }

  private static String stackOf(Throwable thrown) {
    return thrown + " " + List.of(thrown.getStackTrace()).subList(0, Math.min(8, thrown.getStackTrace().length));
  }

  private void perform(SimLoop loop, List<Effect> effects) {
    if (!effects.isEmpty()) {
      var single = SingleEffects.of(effects);
      single.forEach(effect -> stepOf(effect).ifPresent(cluster::onSent));
      Bundles.of(cluster.mutant().effects(this, single)).forEach(effect -> perform(loop, effect));
    }
    checkClocks(loop);
  }

  /** The step that an effect with a single message passes to a store. */
  public static Optional<StoreStep> stepOf(Effect effect) {
    return switch (effect) {
      case Effect.Store store -> Optional.of(EpochStep.within(store.step()));
      case Effect.Send send when send.message() instanceof PeerMessage.Perform it ->
        Optional.of(EpochStep.within(it.step()));
      case Effect.Send send when send.message() instanceof PeerMessage.Spread it ->
        Optional.of(EpochStep.within(it.perform().step()));
      default -> Optional.empty();
    };
  }

  /** Also performs effects that a mutant delayed. */
  public void perform(Effect effect) {
    perform(effect instanceof Effect.Send send
        ? loops.asker(SimNetwork.parts(send.message()).getFirst().id())
        : loops.first(), effect);
  }

  private void perform(SimLoop loop, Effect effect) {
    cluster.kernel().trace(() -> index + " "
        + (effect instanceof Round<?> it ? "Execute[requests=" + it.all().size() + "]" : effect));
    switch (effect) {
      case Effect.Send send when send.to().equals(id) ->
        SimNetwork.parts(send.message()).forEach(part -> relay(loop, part));
      case Effect.Answer answer when answer.origin() < 0 ->
        deliver(loops.all().get((int) (-1 - answer.origin())), answer.origin(), answer.message());
      case Effect.Send send -> send(loop, send.to(), send.message());
      case Effect.Answer answer -> inbox.answer(answer.origin(), answer.message());
      case Effect.Store store -> disk.onStore(store);
      case Effect.Reply reply when reply.request() < Clients.NO_CLIENT -> onOwnReply(reply);
      case Effect.Reply reply -> cluster.clients().onReply(reply.request(), reply.outcome());
      case Effect.Announce announce -> {
        cluster.count(announce.event());
        tasks.onEvent(announce.event());
      }
      case Effect.Begin begin -> begin(loop, begin);
      case Effect.Execute round -> onOtherThread(() -> run(loop, (Round<?>) round));
    }
  }

  private void begin(SimLoop loop, Effect.Begin begin) {
    ownTickets.put(--lastOwnRequest, begin.ticket());
    loops.use(loop.number());
    onRequest(lastOwnRequest, begin.request());
  }

  /** The tasks ignore the outcome of a request that a coordinator has begun. */
  private void onOwnReply(Effect.Reply reply) {
    if (ownTickets.remove(reply.request()) instanceof Long ticket) {
      turn(() -> upkeep.onOutcome(ticket, reply.outcome(), moment()));
    }
  }

  /** A message of the background tasks. */
  void send(NodeId to, PeerMessage message) {
    send(loops.first(), to, message);
  }

  private void send(SimLoop loop, NodeId to, PeerMessage message) {
    if (loop.passes(cluster.indexOf(to))) {
      cluster.network().send(this, loop.number(), to, message);
    }
  }

  /** As in a real node, a message between two loops has a negative origin. */
  private void relay(SimLoop from, PeerMessage.Single message) {
    if (message instanceof PeerMessage.Forward forward && forward.request() instanceof Request.Execute request) {
      deliver(loops.executorOf(request.anchor()), -1 - from.number(), message);
    }
  }

  private void deliver(SimLoop to, long origin, PeerMessage message) {
    onOtherThread(() -> {
      turn(to, coordinator -> coordinator.onPeerMessage(origin, message, moment()));
      to.quicken();
    });
  }

  private void run(SimLoop loop, Round<?> round) {
    disk.ledger().beforeRound();
    long millis = round.lane().isAside() ? cluster.asideMillis() : 0;
    String fault = null;
    try {
      round.run(cluster.interpreter(), look -> diskFor(round, look.key()).performNow(look),
          key -> cluster.isKeyCold(random),
          () -> round.lane().isAside()
              ? millis > round.maxMillis()
              : !cluster.isExact() && random.happens(0.05));
      cluster.batches().onRound(round);
    } catch (RuntimeException thrown) {
      onThrown(thrown);
      fault = thrown.toString();
    }
    var result = Optional.ofNullable(fault);
    onOtherThread(Math.min(millis, round.maxMillis()), () -> {
      turn(loop, coordinator -> coordinator.onRound(round, result, moment()));
      loop.endTurn();
    });
  }

  /** The only thread of the simulation cannot wait for a message, so a round reads a remote key at its disk. */
  private SimDisk diskFor(Round<?> round, Key key) {
    return !round.isRemote(key)
        ? disk
        : ring().preferenceList(key.slot(), cluster.requirements().replicas(key)).nodes().stream()
            .map(node -> cluster.node(cluster.indexOf(node))).filter(SimNode::isAwake).findFirst().orElse(this).disk;
  }

  /** It happens a little later, unless the process has ended by then. */
  private void onOtherThread(Runnable what) {
    onOtherThread(0, what);
  }

  private void onOtherThread(long workMillis, Runnable what) {
    var process = process();
    var kernel = cluster.kernel();
    long millis = cluster.isExact() ? 0 : random.between(0, random.happens(0.02) ? LONGEST_ROUND_MILLIS : 1);
    kernel.after(workMillis + millis, () -> process.execute(what));
  }

  /** Runs events in the present process, and drops them once it has ended. */
  Executor process() {
    return loops.first();
  }

  void whenAwake(Runnable event) {
    if (paused) {
      backlog.add(event);
    } else if (up) {
      event.run();
    }
  }

  private void note() {
    greatestWallMillis = Math.max(greatestWallMillis, moment().wallMillis());
  }

  private void checkClocks(SimLoop loop) {
    note();
    long last = Math.max(loop.clock().last(), storeClock.last());
    if (last > Math.max(Hlc.atMillis(greatestWallMillis + SimConfig.SKEW_MILLIS + 1), ceiling)) {
      cluster.violations().report(Invariant.CLOCKS_STAY_WITHIN_SKEW,
          "node " + index + " is at " + Hlc.millis(last) + ", its machine " + greatestWallMillis);
    }
  }
}
