package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Pulse;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.membership.topology.OperatorChange;
import dev.torc.cluster.membership.topology.TopologyRequest;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.node.coordinator.Coordinator;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.runtime.effect.Bundles;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.client.CommandRunner;
import dev.torc.verticles.client.command.NodeSentinel;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.AuditLog;
import dev.torc.verticles.client.connection.ClientLoop;
import dev.torc.verticles.client.connection.Polls;
import dev.torc.verticles.client.script.NodeInterpreter;
import dev.torc.verticles.client.server.TimeReports;
import dev.torc.verticles.console.KeyLookup;
import dev.torc.verticles.console.NodeFigures;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.Strangers;
import dev.torc.verticles.http.ReadProbe;
import dev.torc.verticles.loop.CoordinatorShell;
import dev.torc.verticles.loop.LoopBacklog;
import dev.torc.verticles.loop.LoopMachines;
import dev.torc.verticles.loop.LoopRelay;
import dev.torc.verticles.loop.LoopTurn;
import dev.torc.verticles.loop.UpkeepShell;
import dev.torc.verticles.metrics.LoopFigures;
import dev.torc.verticles.peer.Distances;
import dev.torc.verticles.peer.PeerLinks;
import dev.torc.verticles.peer.PeerServer;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One event loop of the node: its clients, its links to the peers, and its coordinator. A request stays on its event
 * loop.
 */
final class LoopVerticle extends VerticleBase {
  private static final long IDLE_CHECK_MILLIS = 1000;
  private static final int VERSION_ONLY_ABOVE_BYTES = 8 * 1024;
  private static final long LOOK_MILLIS = 20;
  private static final int MOST_LOOKS = 250;

  private final NodeState node;
  private final Consumer<Effect.Event> announce;
  private final LoopFigures.LatestFigures figures;
  private final List<BackgroundTask> tasks;
  private final NodeInterpreter interpreter;
  private final LoopRelay relay;
  private final TorcNode.Listener listener;
  private final Consumer<List<NodeId>> unconnected;
  private CoordinatorShell shell;
  private LoopMachines machines;
  private PeerLinks links;
  private Distances distances;
  private PeerWitnesses witnesses;
  private PeerServer peerServer;
  private ClientLoop clients;
  private CommandRunner commands;
  private Ring ring = Ring.empty();
  private PolicyTable policies = PolicyTable.EMPTY;
  private boolean hasLeft;

  /** @param tasks the background work of the node for one of its loops; empty for the others */
  LoopVerticle(NodeState node, List<BackgroundTask> tasks,
      Consumer<Effect.Event> announce, LoopFigures.LatestFigures figures, NodeInterpreter interpreter, LoopRelay relay,
      TorcNode.Listener listener) {
    this.listener = listener;
    this.interpreter = interpreter;
    this.relay = relay;
    this.node = node;
    this.tasks = tasks;
    this.announce = announce;
    this.figures = figures;
    this.unconnected = node.shared().links().addLoop();
  }

  @Override
  public Future<?> start() {
    var config = node.config();
    var turn = new LoopTurn(context);
    var clock = new HybridClock(node.engine().clockFloor(), config.maxClockSkewMillis());
    var sizes = node.memory().sizes();
    var stores = node.engine().shards();
    shell = new CoordinatorShell(coordinator(clock), stores, context, turn, sizes, announce);
    shell.execute(node.view().self().id(), relay, node.engine(), interpreter, node.memory().elements().limitBytes());
    var upkeep = new Upkeep(node.view().self().id(), clock, new SecureRandom(), tasks);
    upkeep.follow(shell.estimates(), config.request().maxTimeoutMillis());
    machines = new LoopMachines(shell, new UpkeepShell(upkeep, shell, stores, context, turn, sizes, announce),
        node.shared()::onMessage, this::onNotice);
    machines.upkeep().connect(node.engine());
    var hello = new PeerHello(config.cluster().name(), node.view().self().id(), Format.CURRENT);
    links = new PeerLinks(vertx, hello, config.peer(), node.shared().key(), node.memory(), machines, turn,
        shell.estimates());
    distances = new Distances(shell.estimates(), shell::isLive, node.shared().links());
    links.report(node.engine().disks()::known);
    var pulse = new Pulse(turn::every, this::onPulse, machines::isBusy);
    machines.connect(links, pulse);
    peerServer = new PeerServer(vertx, hello, config.peer(), node.memory(), machines, turn, links, this::onJoin,
        socket -> node.clients().isProtected() && !config.machine().has(socket.remoteAddress(), socket.localAddress()));
    var strangers = new Strangers(node.shared(), node.clients()::isProtected);
    peerServer.demandKeyFrom(address -> strangers.has(vertx, address));
    peerServer.onMembershipNotice(listener::onMembershipNotice);
    peerServer.refuseLinksWhile(node.engine()::isInDoubt);
    var admission = new Admission(turn, config.request().maxInFlight(), config.request().timeoutMillis(),
        shell::farthestMillis);
    commands = new CommandRunner(vertx, node, shell, admission, interpreter, listener::onShutdown);
    clients = new ClientLoop(vertx, node.config(), node.clients(), node.view().users(), commands,
        node.meters(),
        admission, turn, node.memory());
    witnesses = new PeerWitnesses(node, links);
    commands.receipts().connect(witnesses);
    clients.follow(links::seemsCutOff, witnesses::areNeeded, () -> ring.members().size() > 1);
    pulse.quicken();
    vertx.setPeriodic(IDLE_CHECK_MILLIS, timer -> onSecond());
    return peerServer.listen(config.peer().port(), config.bind()).onSuccess(listening -> {
      node.shared().follow(context, this::onView);
      if (!tasks.isEmpty()) {
        var unsent = new LoopBacklog(2 * node.memory().commands().limitBytes());
        node.shared().carry((nodes, message) -> post(unsent, nodes, message));
        vertx.setPeriodic(NodeSentinel.TICK_MILLIS, timer -> node.sentinel().onTick(links::isLive));
        node.notifications().invalidations().start(context, this::lateWrites);
        node.notifications().broadcast().start(context, peer -> shell.estimates().distanceMicros(peer) / 1_000);
      }
    });
  }

  private long lateWrites() {
    return node.rounds().repaired() + node.events().of(Effect.Event.HINT_REPLAYED)
        + node.events().of(Effect.Event.HINT_HANDED_OVER);
  }

  /** From any thread. Beyond the limit, a client's message is lost, as it is on a link that is full. */
  private void post(LoopBacklog unsent, List<NodeId> nodes, PeerMessage message) {
    boolean isOfClient = message instanceof PeerMessage.Notice it
        && (it.subject() == PeerMessage.Subject.CHANNEL || it.subject() == PeerMessage.Subject.SHARD
            || (it.subject() == PeerMessage.Subject.ENVELOPE && it.text().size() > 0));
    if (!isOfClient || !unsent.isFull()) {
      long bytes = Bundles.bytes(message);
      var sending = node.memory().published().counted(bytes,
          unsent.counted(bytes, () -> nodes.forEach(to -> links.send(to, message))));
      context.runOnContext(nothing -> sending.run());
    }
  }

  private void onNotice(PeerMessage.Notice it) {
    switch (it.subject()) {
      case ENVELOPE -> node.notifications().broadcast().onEnvelope(it);
      case CHANNEL -> node.notifications().broadcast().onNotice(Message.Kind.CHANNEL, it);
      case SHARD -> node.notifications().broadcast().onNotice(Message.Kind.SHARD, it);
      case KEY -> node.notifications().broadcast().onNotice(Message.Kind.EVENT, it);
      case CLIENTS -> commands.otherClients().onQuestion(it);
      case CENSUS -> Polls.answer(it, node.clients().census().answer(it.text()), node.shared());
      case SLOW_LOG -> Polls.answer(it, new TimeReports(node).answer(it.text()), node.shared());
      case FIGURES -> Polls.answer(it, NodeFigures.of(node).encoded(), node.shared());
      case KILL -> Polls.answer(it, interpreter.kill(), node.shared());
      case COUNTED -> node.clients().polls().onAnswer(it);
      case AWAITED -> node.notifications().arrivals().onAwaited(it);
      case PRECEDENCE -> node.notifications().arrivals().onPrecedence(it);
      case STAND_IN -> node.shared().scanScope().onStandIn(it);
      case MASTERS -> node.sentinel().onGossip(it.text());
      case PRESENCE -> Polls.answer(it, Bytes.EMPTY, node.shared());
      case RECEIPT -> witnesses.onNotice(it, commands.receipts());
      case BACKUP -> node.backups().answer(it.text(), progress -> Polls.answer(it, progress, node.shared()));
      case FOLLOWED -> node.notifications().arrivals().onFollowed(it);
      case ENTRIES -> node.notifications().arrivals().onEntries(it);
      case SETTING -> commands.settings().onQuestion(it);
      case ADDED -> node.notifications().arrivals().onAdded(it);
      case TRACKING -> node.notifications().invalidations().onSubscribed(it);
      case CHANGED -> node.notifications().invalidations().onReport(it);
    }
  }

  /**
   * Serves clients as soon as this loop reaches all other members and the time is confirmed, or at the given time.
   * Before that, the node would refuse requests that the other members can serve.
   */
  Future<?> open(long latestNanos) {
    var opened = Promise.<Object>promise();
    context.runOnContext(nothing -> open(latestNanos, opened));
    return opened.future();
  }

  private void open(long latestNanos, Promise<Object> opened) {
    boolean reachesAll = !ring.isEmpty() && links.live() >= livingMembers() - 1
        && shell.turn().clock().now().isConfirmed();
    if (hasLeft) {
      opened.complete();
    } else if (reachesAll || SystemClock.nanos() - latestNanos >= 0) {
      clients.listen().onSuccess(opened::complete).onFailure(opened::fail);
    } else {
      vertx.setTimer(LOOK_MILLIS, timer -> open(latestNanos, opened));
    }
  }

  /** A member that was declared dead stays in the ring until its slots have moved. */
  private long livingMembers() {
    return ring.topology().map(it -> it.members().stream().filter(member -> !member.isDead()).count())
        .orElse((long) ring.members().size());
  }

  /**
   * The clients of a node that has left change to other nodes before these refuse its messages. If the change is taken
   * back, the node serves clients again.
   */
  private void serveAsMember(ClusterView view) {
    boolean had = hasLeft;
    hasLeft = view.hasLeft();
    if (hasLeft && !had) {
      clients.retire();
    } else if (had && !hasLeft) {
      open(SystemClock.nanos());
    }
  }

  /** A new node asks this one to take it in. */
  private void onJoin(JoinRequest request, BooleanSupplier isWaiting, Consumer<JoinRequest.Answer> answer) {
    var newcomer = request.newcomer();
    var names = NewcomerName.of(request, node.view().ringMembers(), node.view().ring().topology());
    var refusal = newcomer.format() < node.view().format()
        ? Optional
            .of("the cluster has format " + node.view().format() + ", and this node has an older release, of format "
                + newcomer.format() + "; upgrade this node")
        : names.refusal();
    if (refusal.isPresent()) {
      answer.accept(JoinRequest.Answer.refused(refusal.get()));
      return;
    }
    var change = new OperatorChange.Join(
        new RingMember(newcomer.id(), 0, newcomer.weight(), newcomer.zone(), newcomer.dataCenter()),
        names.replaced().stream().findFirst().map(Member::id));
    long askedMillis = node.wallMillis();
    node.shared().change(new TopologyRequest(change, Optional.of(newcomer), request.isForced(), isWaiting), context,
        result -> answer.accept(switch (result) {
          case TopologyRequest.Result.Made made -> {
            AuditLog.onJoin(newcomer, askedMillis);
            yield JoinRequest.Answer.joined(made.state().orElseThrow());
          }
          case TopologyRequest.Result.Refused refused -> JoinRequest.Answer.refused(refused.why());
          case TopologyRequest.Result.Recovered other -> throw new IllegalStateException("not asked for: " + other);
          case TopologyRequest.Result.Unanswered none -> JoinRequest.Answer.undecided(node.shared().councilTrouble());
        }));
  }

  KeyLookup keyLookup() {
    return new KeyLookup(node, context, shell, commands.keys());
  }

  ReadProbe readProbe() {
    return new ReadProbe(context, shell, node.config().cluster().levels().read());
  }

  /** Ends the connections of clients, and completes all open requests. From any thread. */
  Future<?> retire() {
    var idle = Promise.<Void>promise();
    context.runOnContext(nothing -> clients.retire().onComplete(ended -> awaitIdle(MOST_LOOKS, idle)));
    return idle.future();
  }

  private void awaitIdle(int looks, Promise<Void> idle) {
    if (shell.open() == 0 || looks == 0) {
      idle.complete();
    } else {
      vertx.setTimer(LOOK_MILLIS, timer -> awaitIdle(looks - 1, idle));
    }
  }

  @Override
  public Future<?> stop() {
    return clients.close().eventually(peerServer::close).onComplete(closed -> links.close())
        .onComplete(closed -> shell.close());
  }

  private Coordinator coordinator(HybridClock clock) {
    var config = node.config();
    var limits = new CoordinatorConfig(config.request().timeoutMillis(),
        Math.max(1, config.request().speculateAfterMillis()),
        VERSION_ONLY_ABOVE_BYTES,
        2 * Math.max(config.request().maxInFlight(), Admission.MIN_HELD), config.maxClockSkewMillis(),
        new SiblingLimits(config.siblings().warn(), config.siblings().max(), config.siblings().maxBytes()),
        config.hint().afterMillis(), config.request().maxTimeoutMillis());
    var coordinator = new Coordinator(node.view().self().id(), limits, clock, Ring.empty(), new SecureRandom());
    coordinator.onSlots(node.engine().slots()::isCatchingUp);
    coordinator.onLedger(node.engine().ledger());
    coordinator.onProof(node.engine().slots()::needsProof, node.upkeep()::proof);
    coordinator.executor().allowForLongWork(node.config().longRequestMillis(), node.config().maxRequestMillis());
    coordinator.onPolicies(node.requirements());
    return coordinator;
  }

  private void onPulse() {
    clients.onPulse();
    if (!tasks.isEmpty()) {
      node.clients().polls().onPulse(shell::isLive);
    }
    machines.onTick();
  }

  private void onSecond() {
    if (!tasks.isEmpty() && !ring.isEmpty()) {
      commands.onSecond();
      node.notifications().arrivals().onSecond();
      node.notifications().broadcast().onSecond();
      distances.onSecond(node.view());
    }
    clients.onTick();
    shell.onSecond();
    links.hangUp();
    unconnected.accept(links.unconnected());
    if (!ring.isEmpty() && 2 * links.live() >= ring.members().size() - 1) {
      node.engine().onContact();
    }
    figures.set(new LoopFigures.Figures(shell.open(), links.ready(), links.waitingBytes()));
  }

  private void onView(ClusterView view) {
    if (view.ring() != ring) {
      ring = view.ring();
      machines.onRing(ring);
      node.rounds().onRing(ring);
      serveAsMember(view);
    }
    clients.onUsers(view.users());
    if (view.policies() != policies) {
      policies = view.policies();
      node.engine().onReplicaCounts(ReplicaCounts.of(policies));
    }
    if (!ring.isEmpty()) {
      node.engine().onFormat(view.format());
      node.backups().changes().onView(view);
    }
    shell.onFormat(view.format());
    shell.onClock(view.trustsClock());
    view.members().forEach(member -> shell.onFitness(member.id(), view.fitness(member)));
    links.onView(view);
  }
}
