package dev.torc.verticles.client;

import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.KeyspaceCommands;
import dev.torc.cluster.path.KvCommands;
import dev.torc.cluster.path.Paths;
import dev.torc.cluster.path.WaitCommands;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.order.PopReceipts;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.engine.config.WriteSync;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.TableCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandReplies;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.AclCommands;
import dev.torc.verticles.client.command.BackupCommands;
import dev.torc.verticles.client.command.ConnectionCommands;
import dev.torc.verticles.client.command.ExplainCommand;
import dev.torc.verticles.client.command.Invalidations;
import dev.torc.verticles.client.command.LossCommand;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.OtherClients;
import dev.torc.verticles.client.command.PolicyCommands;
import dev.torc.verticles.client.command.PubSubCommands;
import dev.torc.verticles.client.command.SessionCommands;
import dev.torc.verticles.client.command.SettingWaits;
import dev.torc.verticles.client.command.TopologyCommands;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import dev.torc.verticles.client.reply.RingReplies;
import dev.torc.verticles.client.script.NodeInterpreter;
import dev.torc.verticles.client.script.ScriptCommands;
import dev.torc.verticles.client.server.ServerCommands;
import dev.torc.verticles.gossip.ClusterView;
import dev.torc.verticles.gossip.SharedScanScope;
import dev.torc.verticles.loop.CoordinatorShell;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Passes each command to the class that answers its family. There is one for each event loop. */
public final class CommandRunner implements CommandHandler {
  private final KeyCommands keys;
  private final KvCommands kv;
  private final ExplainCommand explains;
  private final SessionCommands sessions;
  private final KeyspaceCommands keyspace;
  private final SharedScanScope scanScope;
  private final WaitCommands waits;
  private final Supplier<ClusterView> view;
  private final PolicyCommands policies;
  private final TopologyCommands topology;
  private final BackupCommands backups;
  private final ServerCommands server;
  private final AclCommands users;
  private final ConnectionCommands connections;
  private final OtherClients otherClients;
  private final PubSubCommands messages;
  private final ScriptCommands scripts;
  private final SettingWaits settings;
  private final RingReplies ring;
  private final Invalidations invalidations;
  private final Context context;
  private final NodeState node;

  /**
   * Must be called on the event loop.
   *
   * @param stop stops the node in order
   */
  public CommandRunner(Vertx vertx, NodeState node, CoordinatorShell shell, Admission admission,
      NodeInterpreter interpreter,
      Runnable stop) {
    var config = node.config();
    this.context = vertx.getOrCreateContext();
    this.node = node;
    this.invalidations = node.notifications().invalidations();
    var requests = node.requests(shell);
    this.keys = new KeyCommands(requests, node.clients().blocked(), admission, node.commandLimits(),
        new ValueBlocks(ValueBlocks.shareOf(node.commandLimits().maxReadBytes(), config.loops().eventLoops())),
        config.cluster().crossSlot());
    this.view = node::view;
    this.waits = new WaitCommands(shell, requests, config.engine().fsync() == WriteSync.ALWAYS);
    this.ring = new RingReplies(node::view, node::wallMillis, requests.requirements());
    this.kv = new KvCommands(requests);
    this.explains = new ExplainCommand(shell, requests.requirements(), node::view);
    this.sessions = new SessionCommands(config.session().maxAgeMillis(), config.maxClockSkewMillis(), node::wallMillis);
    this.keyspace = new KeyspaceCommands(requests, config.client().outputLimitBytes());
    this.scanScope = node.shared().scanScope();
    this.policies = new PolicyCommands(requests, node.shared(), config.cluster(), context);
    this.topology = new TopologyCommands(node.shared(), context, config.topology().maxBytesPerSecond(), shell::isLive,
        new LossCommand(vertx, node, shell));
    this.backups = new BackupCommands(vertx, node.backups(), () -> Warnings.unproven(node));
    this.users = new AclCommands(node.shared(), context, node.clients().denials());
    this.server = new ServerCommands(vertx, node, users, policies, stop);
    this.connections = new ConnectionCommands(() -> node.view().users(), () -> node.view().redisVersion(),
        config.cluster().announceReplicas());
    this.messages = new PubSubCommands(node, context);
    this.otherClients = new OtherClients(node, context);
    this.scripts = new ScriptCommands(this, messages, keys, node, interpreter, shell, context);
    this.settings = new SettingWaits(node, context, scripts::readStored);
  }

  public KeyCommands keys() {
    return keys;
  }

  /** Called once a second on one event loop of the node. */
  public void onSecond() {
    scripts.readStored(() -> {});
    server.onSecond();
  }

  @Override
  public boolean mayListen(Command command, ClientConnection connection, Runnable later) {
    return messages.mayListen(command, connection, later);
  }

  @Override
  public CommandPath choose(CommandSpec row, Command command, ConnectionTerms by) {
    return keys.paths().choose(row, command, by);
  }

  @Override
  public void follow(CommandPath path, CommandCall call, ClientConnection connection) {
    if (Paths.isOnKeys(call.command())) {
      keys.run(call, path);
    } else {
      run(call.command(), connection, call.by(), call.reply());
    }
  }

  @Override
  public void run(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> toClient) {
    var reply = settings.guard(command, toClient);
    switch (command) {
      case DataCommand request -> throw new IllegalArgumentException("it needs a path");
      case StrongCommand.KvCas request -> kv.swap(request, by, reply);
      case StrongCommand request -> throw new IllegalArgumentException("it needs a path");
      case CollectionCommand request -> throw new IllegalArgumentException("it needs a path");
      case KvCommand request -> run(request, connection, by, reply);
      case KeyspaceCommand.Wait request -> waits.run(request, by.writes(), connection::isLeaving, reply);
      case KeyspaceCommand.WaitAof request -> waits.run(request, by.writes(), connection::isLeaving, reply);
      case KeyspaceCommand request ->
        keyspace.run(request, connection.session().scope().slots(request, view.get(), scanScope), by, reply);
      case ServerCommand request -> server.run(request, connection, by, reply);
      case AclCommand request -> users.run(request, by, reply);
      case PubSubCommand request -> messages.run(request, connection, by, reply);
      case ConnectionCommand.ClientTracking request -> otherClients.findRedirect(request, connection, by, reply,
          isElsewhere -> invalidations.track(request, isElsewhere, connection, context, reply));
      case ConnectionCommand request when CommandHandler.concernsOthers(request) ->
        otherClients.run(request, connection, reply);
      case ConnectionCommand.Sync request -> new SnapshotSender(this, connection, by, node, context).start(reply);
      case ConnectionCommand request -> reply.accept(connections.reply(request, connection));
      case TransactionCommand request -> scripts.run(request, connection, by, reply);
      case FunctionCommand request -> scripts.run(request, connection, by, reply);
      case ScriptCommand request -> scripts.run(request, connection, by, reply);
      case TableCommand request -> reply.accept(CommandReplies.reply(request));
      case Command.Refused refused -> reply.accept(RespValue.error(refused.error()));
      case Command.Answered answered -> reply.accept(answered.reply());
    }
  }

  /** A part of a snapshot. Unlike a client's SCAN, it has only the slots that are announced at this node now. */
  void runInSnapshot(KeyspaceCommand command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    keyspace.run(command, connection.session().scope().slots(view.get()), by, reply);
  }

  private void run(KvCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case KvCommand.Get request -> kv.get(request, by, reply);
      case KvCommand.Set request -> kv.set(request, by, reply);
      case KvCommand.Del request -> kv.delete(request, by, reply);
      case KvCommand.MGet request -> kv.readAll(request, by, reply);
      case KvCommand.MSet request -> kv.writeAll(request, by, reply);
      case KvCommand.Levels request -> reply.accept(connections.levels(request, connection.session()));
      case KvCommand.Explain request -> explains.run(request, by, connection.localEnd(), reply);
      case KvCommand.SessionBegin request -> reply.accept(sessions.begin(connection.session()));
      case KvCommand.SessionToken request -> reply.accept(sessions.token(by));
      case KvCommand.SessionResume request -> reply.accept(sessions.resume(request, connection.session()));
      case KvCommand.SessionEnd request -> reply.accept(sessions.end(connection.session()));
      case KvCommand.Once request -> throw new IllegalArgumentException("the connection takes its command out");
      case KvCommand.ShowRing request -> {
        connection.session().seeWholeCluster();
        reply.accept(ring.reply(request.version(), connection.localEnd()));
      }
      case KvCommand.Proof request -> reply.accept(ring.proof(request.nonce(), connection.localEnd()));
      case KvCommand.Topology request -> topology.run(request, reply);
      case KvCommand.Backup request -> backups.run(request, by.identity().user(), reply);
      case KvCommand.PolicyGet request -> reply.accept(policies.get(request));
      case KvCommand.PolicyList request -> reply.accept(policies.list());
      case KvCommand.PolicySet request -> policies.set(request, reply);
      case KvCommand.PolicyDel request -> policies.delete(request, reply);
    }
  }

  public SettingWaits settings() {
    return settings;
  }

  public OtherClients otherClients() {
    return otherClients;
  }

  public PopReceipts receipts() {
    return keys.receipts();
  }
}
