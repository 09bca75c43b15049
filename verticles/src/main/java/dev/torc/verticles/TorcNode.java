package dev.torc.verticles;

import dev.torc.cluster.membership.Gossiper;
import dev.torc.cluster.membership.detection.HealthReport;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.NodeLoad;
import dev.torc.cluster.policy.PolicyLayers;
import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.policy.ReplicaCounts;
import dev.torc.cluster.ring.Ring;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.Topology;
import dev.torc.cluster.topology.Balance;
import dev.torc.cluster.upkeep.BackgroundTask;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StorageShard;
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
import dev.torc.verticles.gossip.GossipVerticle;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.gossip.StateFetch;
import dev.torc.verticles.gossip.Topologies;
import dev.torc.verticles.http.HttpVerticle;
import dev.torc.verticles.loop.LoopRelay;
import dev.torc.verticles.metrics.LoopFigures;
import dev.torc.verticles.metrics.NodeMetrics;
import dev.torc.verticles.start.FormerIdentity;
import dev.torc.verticles.start.Inquiry;
import dev.torc.verticles.start.Joining;
import dev.torc.verticles.start.KeyStart;
import dev.torc.verticles.start.MembersFile;
import dev.torc.verticles.start.OlderCopy;
import dev.torc.verticles.start.Removal;
import dev.torc.verticles.time.NodeClock;
import dev.torc.verticles.time.SystemClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node: creates its parts, starts them in order, and stops them in the reverse order. */
public final class TorcNode {
  private static final Logger LOG = LoggerFactory.getLogger(TorcNode.class);
  private static final int BROKEN = 70;
  private static final long DOUBT_MILLIS = 500;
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
  private volatile OrderlyStop orderlyStop;
  private volatile OwnFitness fitness;
  private volatile boolean isStopping;

  /** Events that end a node from outside. Each is reported at most once, and the node must not be used afterwards. */
  interface Listener {
    /** Peers know a later life of the node than its data directory does. */
    void onOutlived(long generation);

    /** A running cluster refuses the node. */
    void onRefused(String reason);

    /** The node is no member any more. */
    void onRemoved();

    /** A client has sent SHUTDOWN. */
    void onShutdown();
  }

  /** What ended the previous node of this process; empty for the first one. */
  record RestartCause(OptionalLong laterLife, Optional<String> refusal) {
    static final RestartCause NONE = new RestartCause(OptionalLong.empty(), Optional.empty());

    static RestartCause outlived(long generation) {
      return new RestartCause(OptionalLong.of(generation), Optional.empty());
    }

    static RestartCause refused(String reason) {
      return new RestartCause(OptionalLong.empty(), Optional.of(reason));
    }
  }

  private TorcNode(Vertx vertx, NodeState state, Listener listener) {
    this.vertx = vertx;
    this.state = state;
    this.listener = listener;
    this.relay = new LoopRelay(state.config().loops().eventLoops());
    this.interpreter = new NodeInterpreter(state, new Scripts(state.config().memory().heap().compiledScriptsBytes()));
  }

  /**
   * Succeeds when the node accepts connections. It serves requests once the cluster has formed. If the start fails,
   * everything is closed again. The failure is a {@link dev.torc.verticles.start.StartException} if the cluster refused
   * the node and does not know a former identity of it.
   */
  static Future<TorcNode> start(NodeConfig config, RestartCause cause, Listener listener) {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var vertx = VertxSetup.of(config, registry);
    // This promise belongs to no event loop, because a failed start ends all event loops before it reports the failure.
    var started = Promise.<TorcNode>promise();
    var opening = vertx.executeBlocking(opening(config, registry, cause, NodeClock.of(vertx)));
    opening.compose(opened -> {
      var node = new TorcNode(vertx, opened.state, listener);
      return node.deploy(opened, registry).map(node);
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

  /** Lets the clients move to other nodes, then stops. */
  public Future<Void> retire() {
    return orderlyStop.run().eventually(this::stop).mapEmpty();
  }

  /** Closes all connections, and marks the data directory as cleanly closed. */
  public Future<Void> stop() {
    isStopping = true;
    state.backups().close();
    if (fitness != null) {
      fitness.close();
    }
    return vertx.close().transform(closed -> {
      state.engine().close();
      LOG.info("stopped");
      return Future.succeededFuture();
    });
  }

  /** @param isMember whether the node belongs to a cluster already, whose other members serve clients */
  private record Opened(NodeState state, Gossiper gossiper, ClusterFiles files, Topologies.Saved saved,
      boolean isMember, boolean isFounding, KeyStart keys, KeyKeeping keeping) {}

  private static Callable<Opened> opening(NodeConfig config, PrometheusMeterRegistry registry, RestartCause cause,
      NodeClock clock) {
    return () -> {
      var random = new SecureRandom();
      var keys = new KeyStart(config);
      keys.begin();
      var inquiry = keys.inquiry();
      var former = new FormerIdentity(config, inquiry);
      cause.refusal().ifPresentOrElse(former::comeBackRefused, former::comeBack);
      boolean isCertain = new OlderCopy(config, inquiry).setAside(cause.laterLife());
      new Removal(config).refuseStart(inquiry.latest());
      var host = EngineHost.ofThisMachine(clock::now, random, TorcNode::onBroken).withNanos(SystemClock::nanos);
      var engine = RocksEngine.open(NodeSettings.engine(config),
          host.with(saved -> ReplicaCounts.of(policies(config, saved.apply(PoliciesFile.NAME)).whole())));
      engine.doubt(!isCertain);
      try {
        keys.key().keepIn(config.data());
        var identity = NodeIdentity.ofDirectory(config.data(), random).raise(config.data());
        var self = NodeSettings.self(config, identity, random.nextLong());
        var files = new ClusterFiles(engine, identity.id(), ConfiguredPlace.of(config),
            new ConfiguredUsers(config.access().users()));
        var persisted = engine.load(MembersFile.NAME).map(MembersFile::decode).orElse(List.of());
        var joining = new Joining(config, inquiry, keys);
        if (joining.isDue(self, persisted)) {
          var state = joining.join(self);
          state.topology().ifPresent(files::topology);
          files.members(state.entries());
          persisted = state.entries();
        }
        var policies = policies(config, engine.load(PoliciesFile.NAME));
        var gossiper = new Gossiper(self, NodeSettings.seeds(config), persisted, policies, NodeSettings.gossip(config),
            random);
        var saved = files.saved(inquiry.latest());
        var view = new ClusterView(self, List.of(self), Ring.empty(), List.of(self.id()), true, policies.whole(),
            HealthReport.NONE, () -> Balance.NONE, saved.users());
        var clients = new ClientRegistry(config.client().maxClients(),
            ClientPlaces.most(config, persisted.size(), OpenFiles.ofThisProcess()), config.request().timeoutMillis());
        var shared = new SharedView(view, keys.key());
        var state = NodeState.of(config, shared, engine,
            NodeSettings.memory(config, engine.figures().estimatedRecords() > 0), clients, new CommandMeters(registry),
            runId(random));
        LOG.info("node {} is {}, generation {}, data in {}", config.name(), identity.id(), identity.generation(),
            config.data().toAbsolutePath());
        var keeping = new KeyKeeping(keys.key(), new PeerCall(config.peer(), keys.key()), config.cluster().name(),
            clients::isProtected);
        keeping.review(gossiper.self(), gossiper.members(), saved.users(), member -> false);
        return new Opened(state, gossiper, files, saved, !persisted.isEmpty(), !gossiper.formed(), keys,
            keeping);
      } catch (RuntimeException failed) {
        engine.close();
        throw failed;
      }
    };
  }

  private static PolicyLayers policies(NodeConfig config, Optional<byte[]> saved) {
    return new PolicyLayers(PolicyTable.configured(config.cluster().policies()),
        saved.map(PoliciesFile::decode).orElse(PolicyTable.EMPTY));
  }

  private Future<?> deploy(Opened opened, PrometheusMeterRegistry registry) {
    var config = state.config();
    var metrics = new NodeMetrics(registry);
    metrics.watch(state);
    state.backups().start();
    var loopFigures = new LoopFigures();
    metrics.watch(loopFigures);
    fitness = new OwnFitness(state, opened.isFounding, relay.load());
    var current = Promise.<Void>promise();
    var gossip = new GossipVerticle(opened.gossiper, state.shared(), vertx.createDatagramSocket(),
        new StateFetch(config.cluster().name(), new PeerCall(config.peer(), state.shared().key())), opened.keeping,
        new GossipVerticle.Surroundings(config.bind(), config.peer().port(), config.tls(),
            config.cluster().replicas(), this::load, fitness::judge, opened.files, opened.saved,
            listener::onRefused, listener::onOutlived, listener::onRemoved, current::complete));
    var instances = new DeploymentOptions().setInstances(config.loops().eventLoops());
    var tasks = new ArrayDeque<List<BackgroundTask>>(List.of(NodeTasks.of(state, interpreter, listener::onOutlived)));
    var loops = new ArrayList<LoopVerticle>();
    long latestNanos = SystemClock.nanos() + (opened.isMember ? MEETING_NANOS : 0);
    return vertx.deployVerticle(() -> {
      loops.add(loop(tasks.isEmpty() ? List.of() : tasks.poll(), loopFigures));
      return loops.getLast();
    }, instances)
        .compose(
            deployed -> vertx.deployVerticle(gossip, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)))
        .onSuccess(deployed -> opened.keys.keepAsking(
            () -> !isStopping && opened.isFounding && !state.view().isFormed(), listener::onRefused))
        .compose(deployed -> current.future())
        .compose(known -> Future.all(loops.stream().map(loop -> loop.open(latestNanos)).toList()))
        .compose(open -> gossip.announce(Member.Service.SERVING))
        .compose(deployed -> vertx.deployVerticle(new HttpVerticle(state, loops.getFirst().readProbe()::trouble,
            new ConsoleRoutes(vertx, state, loops.getFirst().keyLookup()), () -> {
              metrics.refresh(state.view(), state.rounds());
              return registry.scrape();
            })))
        .onSuccess(deployed -> orderlyStop = new OrderlyStop(vertx, state, gossip, loops))
        .onSuccess(deployed -> settleDoubt())
        .onSuccess(deployed -> vertx.setPeriodic(NEW_FILES_MILLIS, timer -> refreshCertificates()))
        .onSuccess(deployed -> Warnings.of(state).forEach(LOG::warn))
        .onSuccess(deployed -> config.tls().certificates().flatMap(it -> it.engine().slowness())
            .ifPresent(why -> LOG.info("TLS costs more CPU time here, because {}", why)))
        .onSuccess(deployed -> LOG.info("clients on {}:{}{}, peers on {}, http on {}", config.bind(),
            config.client().port(),
            (config.clusterPort().isOn() ? ", cluster clients on " + config.clusterPort().number() : "")
                + (config.tls().port() == 0 ? "" : ", clients with TLS on " + config.tls().port()),
            config.peer().port(), config.httpPort()));
  }

  private void refreshCertificates() {
    if (!isStopping) {
      vertx.executeBlocking(() -> {
        state.config().tls().refresh();
        return null;
      });
    }
  }

  /** Asks the members again until one confirms that the database is the latest, or gossip reports that it is not. */
  private void settleDoubt() {
    if (!state.engine().isInDoubt()) {
      return;
    }
    var copy = new OlderCopy(state.config(), new Inquiry(state.config(), state.shared().key()));
    vertx.executeBlocking(() -> copy.isConfirmed(state.view().self())).onComplete(asked -> {
      if (asked.succeeded() && asked.result()) {
        state.engine().doubt(false);
        LOG.info("another member confirms that this data directory is the latest");
      } else if (!isStopping) {
        vertx.setTimer(DOUBT_MILLIS, timer -> settleDoubt());
      }
    });
  }

  private LoopVerticle loop(List<BackgroundTask> tasks, LoopFigures figures) {
    return new LoopVerticle(state, tasks, state.events()::count, figures.register(), interpreter, relay,
        listener::onShutdown);
  }

  private NodeLoad load() {
    var figures = state.engine().figures();
    MemoryUse.notePeak(state, figures);
    long idleMillis = (long) state.engine().shards().stream().mapToLong(StorageShard::idleMillis).average().orElse(0);
    return new NodeLoad(keys(), figures.diskBytes(), state.startedAtMillis(),
        room.look(figures.diskBytes(), figures.usableDiskBytes(), idleMillis, SystemClock.now())
            .withBatchBytes(state.config().memory().heap().largeBatchBytes()));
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
