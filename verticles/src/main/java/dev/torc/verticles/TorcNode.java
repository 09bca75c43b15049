package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyLayers;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.membership.gossip.Gossiper;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.membership.topology.Balance;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.cluster.network.wire.gossip.PolicyCodec;
import dev.torc.cluster.runtime.upkeep.BackgroundTask;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StorageShard;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.OpenFiles;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.verticles.admission.KeyKeeping;
import dev.torc.verticles.admission.PeerCall;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.client.connection.ClientRegistry;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.client.script.NodeInterpreter;
import dev.torc.verticles.client.script.Scripts;
import dev.torc.verticles.client.server.MemoryUse;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.console.ConsoleRoutes;
import dev.torc.verticles.gossip.Cable;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.GossipSocket;
import dev.torc.verticles.gossip.GossipVerticle;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.gossip.StateFetch;
import dev.torc.verticles.gossip.Strangers;
import dev.torc.verticles.gossip.Topologies;
import dev.torc.verticles.http.HttpVerticle;
import dev.torc.verticles.loop.LoopRelay;
import dev.torc.verticles.metrics.LoopFigures;
import dev.torc.verticles.metrics.NodeMetrics;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.start.MembersFile;
import dev.torc.verticles.start.StartFiles;
import dev.torc.verticles.time.NodeClock;
import dev.torc.verticles.time.SystemClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.datagram.DatagramSocket;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node: creates its parts, starts them in order, and stops them in the reverse order. */
public final class TorcNode {
  private static final Logger LOG = LoggerFactory.getLogger(TorcNode.class);
  private static final int BROKEN = 70;
  /** How often the files for encryption are read again. */
  private static final long NEW_FILES_MILLIS = 10_000;
  /** After this time, a member that starts serves clients even if it does not reach all others. */
  private static final long MEETING_NANOS = 5_000_000_000L;

  private final Vertx vertx;
  private final NodeState state;
  private final Listener listener;
  private final MachineRoom room = new MachineRoom();
  private final NodeInterpreter interpreter;
  private final LoopRelay relay;
  /** It belongs to no event loop, so it also completes while the node stops. */
  private final Promise<Void> serving = Promise.promise();
  private volatile GossipVerticle gossip;
  private volatile OrderlyStop orderlyStop;
  private volatile OwnFitness fitness;
  private volatile boolean isStopping;

  /** Events that may end a node from outside. */
  interface Listener {
    /** Peers know a later life of the node than its data directory does. */
    void onOutlived(long generation, List<Member> members);

    /** The node cannot found its cluster. */
    void onRefused(String reason, List<Member> members);

    void onMembershipNotice(MembershipNotice notice);

    /** The node is no member any more. */
    void onRemoved();

    /** A client has sent SHUTDOWN. */
    void onShutdown();
  }

  private TorcNode(Vertx vertx, NodeState state, Listener listener) {
    this.vertx = vertx;
    this.state = state;
    this.listener = listener;
    this.relay = new LoopRelay(state.config().loops().eventLoops(), state.memory().relayed());
    var heapPlan = state.config().memory().heap();
    this.interpreter = new NodeInterpreter(state, new Scripts(heapPlan.compiledScriptsBytes(), heapPlan.scriptBytes()));
  }

  /**
   * Succeeds when the node answers its peers. If that fails, everything is closed again.
   *
   * @param key is kept in the data directory from now on
   */
  static Future<TorcNode> start(NodeConfig config, StartEffect.Open open, ClusterKey key, Listener listener) {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var vertx = VertxSetup.of(config, registry);
    // This promise belongs to no event loop, because a failed start ends all event loops before it reports the failure.
    var started = Promise.<TorcNode>promise();
    var opening = vertx.executeBlocking(() -> open(config, registry, open, key, NodeClock.of(vertx)));
    opening.compose(opened -> {
      var node = new TorcNode(vertx, opened.state, listener);
      return GossipSocket.open(vertx).compose(socket -> node.deploy(opened, socket, registry)).map(node);
    }).onSuccess(started::complete).onFailure(failure -> {
      var closing = opening.succeeded()
          ? new TorcNode(vertx, opening.result().state, listener).stop()
          : vertx.close();
      closing.onComplete(closed -> started.fail(failure));
    });
    return started.future();
  }

  Cable cable() {
    return Cable.of(vertx);
  }

  NodeState state() {
    return state;
  }

  /** Succeeds when the node accepts clients. It serves their requests once the cluster has formed. */
  Future<Void> serving() {
    return serving.future();
  }

  /** The data directory is the latest of this node, and no other process runs on a copy of it. */
  void confirm() {
    state.engine().doubt(false);
    gossip.release();
    LOG.info("another member confirms that this data directory is the latest");
  }

  /** Lets the clients move to other nodes, then stops. */
  public Future<Void> retire() {
    return orderlyStop == null ? stop() : orderlyStop.run().eventually(this::stop).mapEmpty();
  }

  /** Closes all connections, and marks the data directory as cleanly closed. */
  public Future<Void> stop() {
    isStopping = true;
    state.backups().close();
    if (fitness != null) {
      fitness.close();
    }
    return vertx.close().transform(closed -> {
      state.backups().changes().stop();
      state.engine().close();
      LOG.info("stopped");
      return Future.succeededFuture();
    });
  }

  /** @param isMember whether the node belongs to a cluster already, whose other members serve clients */
  private record Opened(NodeState state, Gossiper gossiper, ClusterFiles files, Topologies.Saved saved,
      boolean isMember, boolean isFounding, KeyKeeping keeping) {}

  private static Opened open(NodeConfig config, PrometheusMeterRegistry registry, StartEffect.Open open, ClusterKey key,
      NodeClock clock) {
    var host = EngineHost.ofThisMachine(clock::now, new SecureRandom(), TorcNode::onBroken)
        .withNanos(SystemClock::nanos);
    boolean isMember = open.role() == Role.MEMBER || open.role() == Role.IN_DOUBT;
    var heard = isMember ? new StartFiles(config.data()).policies() : PolicyTable.EMPTY;
    var engine = RocksEngine.open(NodeSettings.engine(config),
        host.with(saved -> ReplicaCounts.of(policies(config, saved.apply(ClusterFiles.POLICIES), heard).whole())));
    engine.doubt(open.role() == Role.IN_DOUBT);
    try {
      key.keepIn(config.data());
      return open(config, registry, open, key, engine, keepPolicies(config, engine, heard));
    } catch (RuntimeException failed) {
      engine.close();
      throw failed;
    }
  }

  private static Opened open(NodeConfig config, PrometheusMeterRegistry registry, StartEffect.Open open, ClusterKey key,
      RocksEngine engine, PolicyLayers policies) {
    var random = new SecureRandom();
    var start = new StartFiles(config.data());
    var identity = open.id().map(id -> new NodeIdentity(id, 1)).orElseGet(() -> start.next(open.role()));
    var self = NodeSettings.self(config, identity, random.nextLong());
    if (config.backup().isScheduled()) {
      engine.changes().enable(config.backup().target(), config.backup().maxBacklogBytes(), identity.generation() == 1);
    } else {
      engine.changes().disable();
    }
    var files = new ClusterFiles(engine, identity.id(), ConfiguredTopology.of(config),
        new ConfiguredUsers(config.access().users()), () -> start.keep(identity));
    if (!open.members().isEmpty()) {
      RocksEngine.outlastStall(() -> {
        open.topology().ifPresent(files::topology);
        files.members(open.members());
      });
    }
    var persisted = engine.load(MembersFile.NAME).map(MembersFile::decode).orElse(List.of());
    var gossiper = new Gossiper(self, NodeSettings.seeds(config), persisted, policies, NodeSettings.gossip(config),
        random);
    if (open.role().isHeld()) {
      gossiper.hold();
    }
    var saved = files.saved(open.topology());
    var view = new ClusterView(self, List.of(self), Ring.empty(), List.of(self.id()), true, policies.whole(),
        HealthReport.NONE, () -> Balance.NONE, saved.users());
    var clients = new ClientRegistry(config.client().maxClients(),
        ClientLimit.most(config, persisted.size(), OpenFiles.ofThisProcess()), config.request().timeoutMillis());
    var state = NodeState.of(config, new SharedView(view, key), engine,
        NodeSettings.memory(config, engine.figures().estimatedRecords() > 0), clients, new CommandMeters(registry),
        runId(random));
    LOG.info("node {} is {}, generation {}, data in {}", config.name(), identity.id(), identity.generation(),
        config.data().toAbsolutePath());
    var keeping = new KeyKeeping(key, new PeerCall(config.peer(), key), config.cluster().name(),
        () -> clients.isProtected() && config.machine().isExposed());
    keeping.review(gossiper.self(), gossiper.members(), saved.users(), member -> false);
    return new Opened(state, gossiper, files, saved, !persisted.isEmpty(), !gossiper.formed(), keeping);
  }

  /** Moves the policies of other members into the database. If that refuses writes, their file stays. */
  private static PolicyLayers keepPolicies(NodeConfig config, RocksEngine engine, PolicyTable heard) {
    var saved = engine.load(ClusterFiles.POLICIES);
    var policies = policies(config, saved, heard);
    try {
      if (!policies.changed().equals(saved.map(PolicyCodec::decode).orElse(PolicyTable.EMPTY))) {
        RocksEngine.outlastStall(() -> engine.save(ClusterFiles.POLICIES, PolicyCodec.encode(policies.changed())));
      }
      new StartFiles(config.data()).deletePolicies();
    } catch (EngineException refused) {
      LOG.warn("the database has not stored the policies of the other members: {}", refused.getMessage());
    }
    return policies;
  }

  private static PolicyLayers policies(NodeConfig config, Optional<byte[]> saved, PolicyTable heard) {
    return PolicyLayers.atStart(PolicyTable.configured(config.cluster().policies()),
        saved.map(PolicyCodec::decode).orElse(PolicyTable.EMPTY).merge(heard));
  }

  private Future<?> deploy(Opened opened, DatagramSocket socket, PrometheusMeterRegistry registry) {
    var config = state.config();
    var metrics = new NodeMetrics(registry);
    metrics.watch(state);
    state.backups().start();
    var loopFigures = new LoopFigures();
    metrics.watch(loopFigures);
    fitness = new OwnFitness(state, opened.isFounding, relay.load());
    var current = Promise.<Void>promise();
    gossip = new GossipVerticle(opened.gossiper, state.shared(), socket,
        new StateFetch(config.cluster().name(), new PeerCall(config.peer(), state.shared().key())), opened.keeping,
        new GossipVerticle.Surroundings(config.bind(), config.peer().port(), config.tls(),
            new Strangers(state.shared(), state.clients()::isProtected), config.cluster().replicas(),
            config.cluster().levels(),
            config.cluster().expect() == 1 && !config.topology().join(), this::load,
            fitness::judge, opened.files, opened.saved,
            listener::onRefused, listener::onOutlived, this::onRemoved, current::complete));
    var instances = new DeploymentOptions().setInstances(config.loops().eventLoops());
    var tasks = new ArrayDeque<List<BackgroundTask>>(List.of(ServerTasks.of(state, interpreter,
        generation -> listener.onOutlived(generation, state.view().members()))));
    var loops = new ArrayList<LoopVerticle>();
    long latestNanos = SystemClock.nanos() + (opened.isMember ? MEETING_NANOS : 0);
    return vertx.deployVerticle(() -> {
      loops.add(loop(tasks.isEmpty() ? List.of() : tasks.poll(), loopFigures));
      return loops.getLast();
    }, instances)
        .compose(
            deployed -> vertx.deployVerticle(gossip, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)))
        .onSuccess(deployed -> current.future().compose(known -> serve(loops, latestNanos, metrics, registry))
            .<Void>mapEmpty().onComplete(serving));
  }

  private Future<?> serve(List<LoopVerticle> loops, long latestNanos, NodeMetrics metrics,
      PrometheusMeterRegistry registry) {
    var config = state.config();
    return Future.all(loops.stream().map(loop -> loop.open(latestNanos)).toList())
        .compose(open -> gossip.announce(Member.Service.SERVING))
        .compose(deployed -> vertx.deployVerticle(new HttpVerticle(state, loops.getFirst().readProbe()::trouble,
            new ConsoleRoutes(vertx, state, loops.getFirst().keyLookup()), () -> {
              metrics.refresh(state);
              return registry.scrape();
            })))
        .onSuccess(deployed -> orderlyStop = new OrderlyStop(vertx, state, gossip, loops))
        .onSuccess(deployed -> vertx.setPeriodic(NEW_FILES_MILLIS, timer -> refreshCertificates()))
        .onSuccess(deployed -> Warnings.ofSetup(state).forEach(LOG::warn))
        .onSuccess(deployed -> config.tls().certificates().flatMap(it -> it.engine().slowness())
            .ifPresent(why -> LOG.info("TLS costs more CPU time here, because {}", why)))
        .onSuccess(deployed -> LOG.info("clients on {}:{}{}, peers on {}, http on {}", config.bind(),
            config.client().port(),
            (config.clusterPort().isOn() ? ", cluster clients on " + config.clusterPort().number() : "")
                + (config.tls().port() == 0 ? "" : ", clients with TLS on " + config.tls().port()),
            config.peer().port(), config.httpPort()));
  }

  private void onRemoved() {
    state.backups().changes().onRemoved();
    listener.onRemoved();
  }

  private void refreshCertificates() {
    if (!isStopping) {
      vertx.executeBlocking(() -> {
        state.config().tls().refresh();
        return null;
      });
    }
  }

  private LoopVerticle loop(List<BackgroundTask> tasks, LoopFigures figures) {
    return new LoopVerticle(state, tasks, state.events()::count, figures.register(), interpreter, relay,
        listener);
  }

  private NodeLoad load() {
    var figures = state.engine().figures();
    MemoryUse.notePeak(state, figures);
    long idleMillis = (long) state.engine().shards().stream().mapToLong(StorageShard::idleMillis).average().orElse(0);
    return new NodeLoad(keys(), figures.diskBytes(), state.startedAtMillis(),
        room.look(figures.diskBytes(), figures.usableDiskBytes(), idleMillis, SystemClock.now())
            .withBatchBytes(state.config().memory().heap().largeBatchBytes()))
        .with(state.databaseSizes());
  }

  /** Without the records of slots that this node has given away. It drops them soon, so they are not its share. */
  private long keys() {
    var view = state.view();
    var held = view.ring().epoch() == Topology.FIRST_EPOCH ? SlotRange.ALL : view.ring().ranges(view.self().id());
    return state.engine().liveKeys(held).orElse(0);
  }

  /** The cluster tolerates a node that stops, but not a node that continues in an invalid state. */
  static void onBroken(Throwable cause) {
    LOG.error("the node stops, because its state is no longer valid", cause);
    exit(BROKEN);
  }

  /** Runs on its own thread, because stopping waits for the threads that may have called this method. */
  static void exit(int code) {
    Thread.ofPlatform().name("torc-exit").start(() -> System.exit(code));
  }

  private static String runId(SecureRandom random) {
    var bytes = new byte[20];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
