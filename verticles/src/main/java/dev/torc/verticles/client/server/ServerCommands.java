package dev.torc.verticles.client.server;

import dev.torc.cluster.commit.ledger.KeyLocks;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.AclCommands;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.PolicyCommands;
import dev.torc.verticles.client.command.RuntimeSettings;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.reply.ClusterReplies;
import dev.torc.verticles.client.reply.ModuleReplies;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.time.NodeClock;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commands about this node: its figures, its settings and its view of the cluster. There is one for each event loop.
 */
public final class ServerCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCommands.class);
  private static final long MAX_MERGE_MILLIS = 50;
  private static final RespValue NO_REPLY = new RespValue.Encoded(Bytes.EMPTY);
  private static final int DRAWN_SLOTS = 64;

  private final Vertx vertx;
  private final NodeState node;
  private final Runnable stop;
  private final TimeReports times;
  private final LoadReports load;
  private final RuntimeSettings settings;
  private final ClusterReplies cluster;
  private final AclCommands users;
  private final PolicyCommands policies;

  /** @param stop stops the node in order */
  public ServerCommands(Vertx vertx, NodeState node, AclCommands users, PolicyCommands policies, Runnable stop) {
    this.vertx = vertx;
    this.node = node;
    this.stop = stop;
    this.times = new TimeReports(node);
    this.load = new LoadReports(vertx, node);
    this.policies = policies;
    this.users = users;
    this.settings = node.settings();

    this.cluster = new ClusterReplies(node::view, node.config().cluster().announceReplicas());
  }

  public void run(ServerCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case ServerCommand.ConfigSet set -> configure(set, reply);
      case ServerCommand.Save save -> save(save, reply);
      case ServerCommand.Sentinel asked -> new SentinelCommands(vertx, node).run(asked, connection, by, reply);
      case ServerCommand.KvSlowLog log -> times.slowLogOfCluster(log.count(), by.identity().user(), vertx, reply);
      case ServerCommand.Info wanted when node.engine().ledger().mayHaveLocks() ->
        afterOutcomes(() -> reply.accept(reply(wanted, connection, by)));
      default -> reply.accept(reply(command, connection, by));
    }
  }

  /** The counts of keys include the client's last command then. A ledger that hangs is not awaited. */
  private void afterOutcomes(Runnable next) {
    var merged = new CompletableFuture<Boolean>();
    var ledger = node.engine().ledger();
    ledger.add(new BatchStep.Await(KeyLocks.UNKNOWN, MAX_MERGE_MILLIS), 1, (tickets, answers) -> merged.complete(true));
    ledger.wake();
    var unused = merged.completeOnTimeout(false, MAX_MERGE_MILLIS, TimeUnit.MILLISECONDS).thenRunAsync(next,
        Scopes.backOn(vertx.getOrCreateContext()));
  }

  /** Called once a second on one event loop of the node. */
  public void onSecond() {
    node.meters().traffic().onSecond(node.meters().processed(), SystemClock.nanos());
  }

  private void save(ServerCommand.Save command, Consumer<RespValue> reply) {
    var back = Scopes.backOn(vertx.getOrCreateContext());
    vertx.executeBlocking(node.engine()::sync).onComplete(synced -> back.execute(() -> {
      if (synced.succeeded() && synced.result()) {
        node.meters().process().onSaved(node.wallMillis());
        reply.accept(RespValue.simple(command.status()));
      } else {
        reply.accept(ErrorCode.ERR.error("the disk of this node has failed the sync; see its log"));
      }
    }));
  }

  /** As in Redis, the end of the connection is the only answer. */
  private RespValue shutDown(ClientConnection connection) {
    LOG.info("the node stops, because the client {} has sent SHUTDOWN", connection.session().address);
    connection.end();
    stop.run();
    return NO_REPLY;
  }

  /** One line for each node, with a mark for the slots that it holds among some that are spread over the ring. */
  private RespValue drawing() {
    var view = node.view();
    var text = new StringBuilder();
    for (var member : view.isFormed() ? view.ringMembers() : List.<Member>of()) {
      for (int slot = 0; slot < Slot.COUNT; slot += Slot.COUNT / DRAWN_SLOTS) {
        text.append(view.ring().preferenceList(slot).isOwner(member.id()) ? '#' : '.');
      }
      text.append(' ').append(member.name()).append('\n');
    }
    return new RespValue.Verbatim(
        text + "Torc " + InfoReport.version() + ", Redis ver. " + view.redisVersion().text() + "\n");
  }

  /**
   * CONFIG SET changes all of the settings, or none. The password and the classes of events belong to the cluster. They
   * come first, because their change can fail.
   */
  private void configure(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    var refusal = settings.refusal(command.settings());
    if (refusal.isPresent()) {
      reply.accept(RespValue.error(refusal.get()));
      return;
    }
    settings.newPassword(command.settings()).ifPresentOrElse(
        password -> users.setPassword(password, then(() -> setEvents(command, reply), reply)),
        () -> setEvents(command, reply));
  }

  private void setEvents(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    settings.newEvents(command.settings()).ifPresentOrElse(
        classes -> policies.setEvents(classes, then(() -> apply(command, reply), reply)),
        () -> apply(command, reply));
  }

  private void apply(ServerCommand.ConfigSet command, Consumer<RespValue> reply) {
    settings.apply(command.settings());
    reply.accept(RespValue.OK);
  }

  private static Consumer<RespValue> then(Runnable next, Consumer<RespValue> reply) {
    return result -> {
      if (result == RespValue.OK) {
        next.run();
      } else {
        reply.accept(result);
      }
    };
  }

  private RespValue reply(ServerCommand command, ClientConnection connection, ConnectionTerms by) {
    var end = connection.localEnd();
    return switch (command) {
      case ServerCommand.Info wanted when wanted.sections().isEmpty() && connection.session().isReadyCheck() ->
        new InfoReport(node).withoutRole(connection.isStandalone());
      case ServerCommand.Info wanted -> new InfoReport(node, key -> key.isVisibleTo(by.identity().user()))
          .reply(wanted.sections(), connection.isStandalone());
      case ServerCommand.Time time -> ServerCommand.Time.reply(NodeClock.of(vertx).wallMicros());
      case ServerCommand.LastSave save -> RespValue.integer(new InfoReport(node).savedAtSeconds());
      case ServerCommand.ConfigGet get -> settings.matching(get.patterns(), connection.isStandalone());

      case ServerCommand.ConfigResetStat reset -> {
        new InfoReport(node).reset();
        yield RespValue.OK;
      }
      case ServerCommand.ConfigRewrite rewrite -> RespValue.error("ERR The server is running without a config file");
      case ServerCommand.ClusterInfo clusterInfo -> cluster.info(node.shared().scanScope().current().epoch());
      case ServerCommand.ClusterMyId id -> cluster.myId();
      case ServerCommand.ClusterMyShardId id -> cluster.myId();
      case ServerCommand.ClusterNodes nodes -> cluster.nodes(end);
      case ServerCommand.ClusterSlots slots -> cluster.slots(end);
      case ServerCommand.ClusterShards shards -> cluster.shards(end);
      case ServerCommand.ClusterLinks links -> cluster.links();
      case ServerCommand.ClusterReplicas replicas -> cluster.replicasOf(replicas.node().text());
      case ServerCommand.ClusterKeySlot slot -> RespValue.integer(Slot.of(slot.key()));
      case ServerCommand.ClusterSlotStats asked -> load.slotStats(asked);
      case ServerCommand.HotKeysStart start -> load.start(start);
      case ServerCommand.HotKeysStop _ -> load.stop();
      case ServerCommand.HotKeysGet _ -> load.hotKeys();
      case ServerCommand.HotKeysReset _ -> load.reset();
      case ServerCommand.SlowLogGet get -> times.slowLog(get.count(), by.identity().user());
      case ServerCommand.SlowLogLen length -> RespValue.integer(node.meters().slowLog().size());
      case ServerCommand.SlowLogReset reset -> {
        node.meters().slowLog().clear();
        yield RespValue.OK;
      }
      case ServerCommand.LatencyHistogram asked -> times.histograms(asked.names());
      case ServerCommand.MemoryStats stats -> MemoryUse.of(node, node.engine().figures()).stats(node);
      case ServerCommand.ModuleList _ -> ModuleReplies.list(node.view().redisVersion());
      case ServerCommand.Lolwut art -> drawing();
      case ServerCommand.Shutdown shutdown -> shutDown(connection);
      case ServerCommand.ConfigSet set -> throw new IllegalArgumentException("its reply follows later");
      case ServerCommand.Sentinel asked -> throw new IllegalArgumentException("its reply follows later");
      case ServerCommand.Save save -> throw new IllegalArgumentException("its reply follows later");
      case ServerCommand.KvSlowLog log -> throw new IllegalArgumentException("its reply follows later");
    };
  }
}
