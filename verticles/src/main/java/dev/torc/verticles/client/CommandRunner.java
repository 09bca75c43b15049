package dev.torc.verticles.client;

import dev.torc.engine.config.WriteSync;
import dev.torc.protocol.Bytes;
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
import dev.torc.protocol.command.table.CommandReplies;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.AclCommands;
import dev.torc.verticles.client.command.BackupCommands;
import dev.torc.verticles.client.command.ConnectionCommands;
import dev.torc.verticles.client.command.ExplainCommand;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.command.KeyspaceCommands;
import dev.torc.verticles.client.command.KvCommands;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.PolicyCommands;
import dev.torc.verticles.client.command.PubSubCommands;
import dev.torc.verticles.client.command.ServerCommands;
import dev.torc.verticles.client.command.SessionCommands;
import dev.torc.verticles.client.command.TopologyCommands;
import dev.torc.verticles.client.command.WaitCommands;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import dev.torc.verticles.client.session.ConnectionTerms;
import dev.torc.verticles.loop.CoordinatorShell;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;

/** Passes each command to the class that answers its family. There is one for each event loop. */
public final class CommandRunner implements CommandHandler {
  private final KeyCommands keys;
  private final KvCommands kv;
  private final ExplainCommand explains;
  private final SessionCommands sessions;
  private final KeyspaceCommands keyspace;
  private final PolicyCommands policies;
  private final TopologyCommands topology;
  private final BackupCommands backups;
  private final ServerCommands server;
  private final AclCommands users;
  private final ConnectionCommands connections;
  private final PubSubCommands messages;

  /** Must be called on the event loop. */
  public static CommandRunner of(Vertx vertx, NodeState node, CoordinatorShell shell) {
    var cluster = node.config().cluster();
    var keys = new KeyCommands(node, shell, vertx.getOrCreateContext());
    var requests = keys.requests();
    var kv = new KvCommands(requests);
    var waits = new WaitCommands(shell, requests.levels(), node.config().engine().fsync() == WriteSync.ALWAYS);
    var policies = new PolicyCommands(shell, node.shared(), cluster, vertx.getOrCreateContext());
    var users = new AclCommands(node.shared(), vertx.getOrCreateContext(), node.clients().denials());
    return new CommandRunner(keys, kv,
        new ExplainCommand(shell, requests.levels(), node::view),
        new SessionCommands(node.config().session().maxAgeMillis(), node.config().maxClockSkewMillis()),
        new KeyspaceCommands(shell, node::view, waits, node.config().client().outputLimitBytes()),
        policies,
        new TopologyCommands(node.shared(), vertx.getOrCreateContext(),
            node.config().topology().maxBytesPerSecond()),
        new BackupCommands(vertx, node.engine().backup(), () -> node.view().policies()),
        new ServerCommands(node, users, policies), users,
        new ConnectionCommands(node.clients(), () -> node.view().users()),
        new PubSubCommands(vertx, node.clients(), node.shared()));
  }

  private CommandRunner(KeyCommands keys, KvCommands kv, ExplainCommand explains,
      SessionCommands sessions, KeyspaceCommands keyspace, PolicyCommands policies, TopologyCommands topology,
      BackupCommands backups, ServerCommands server, AclCommands users, ConnectionCommands connections,
      PubSubCommands messages) {
    this.keys = keys;
    this.kv = kv;
    this.explains = explains;
    this.sessions = sessions;
    this.keyspace = keyspace;
    this.policies = policies;
    this.topology = topology;
    this.backups = backups;
    this.server = server;
    this.users = users;
    this.connections = connections;
    this.messages = messages;
  }

  public KeyCommands keys() {
    return keys;
  }

  @Override
  public boolean isOrdered(Command command, ConnectionTerms by) {
    return keys.isOrdered(command, by);
  }

  @Override
  public boolean mayJoin(Command command, ConnectionTerms by) {
    return keys.mayJoin(command, by);
  }

  @Override
  public void runOrdered(List<Bytes> words, Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    keys.runOrdered(words, command, connection, by, reply);
  }

  @Override
  public void run(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case DataCommand request -> keys.run(request, connection, by, reply);
      case StrongCommand.KvCas request -> kv.swap(request, by, reply);
      case StrongCommand request -> keys.run(request, connection, by, reply);
      case CollectionCommand request -> keys.run(request, connection, by, reply);
      case KvCommand request -> run(request, connection, by, reply);
      case KeyspaceCommand request ->
        keyspace.run(request, connection.session().scope(), by, connection::isLeaving, reply);
      case ServerCommand.ConfigSet request -> server.configure(request, reply);
      case ServerCommand request -> reply.accept(server.reply(request, connection.localEnd()));
      case AclCommand request -> users.run(request, by, reply);
      case PubSubCommand request -> messages.run(request, connection, reply);
      case ConnectionCommand request -> reply.accept(connections.reply(request, connection));
      case TransactionCommand request -> throw new IllegalArgumentException("its handler comes first");
      case FunctionCommand request -> throw new IllegalArgumentException("its handler comes first");
      case ScriptCommand request -> throw new IllegalArgumentException("its handler comes first");
      case TableCommand request -> reply.accept(CommandReplies.reply(request));
      case Command.Refused refused -> reply.accept(RespValue.error(refused.error()));
      case Command.Answered answered -> reply.accept(answered.reply());
    }
  }

  private void run(KvCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case KvCommand.Get request -> kv.get(request, by, reply);
      case KvCommand.Set request -> kv.set(request, by, reply);
      case KvCommand.Del request -> kv.delete(request, by, reply);
      case KvCommand.MGet request -> kv.getAll(request, by, reply);
      case KvCommand.MSet request -> kv.setAll(request, by, reply);
      case KvCommand.Levels request -> reply.accept(connections.levels(request, connection.session()));
      case KvCommand.Explain request -> explains.run(request, by, connection.localEnd(), reply);
      case KvCommand.SessionBegin request -> reply.accept(sessions.begin(connection.session()));
      case KvCommand.SessionToken request -> reply.accept(sessions.token(by));
      case KvCommand.SessionResume request -> reply.accept(sessions.resume(request, connection.session()));
      case KvCommand.SessionEnd request -> reply.accept(sessions.end(connection.session()));
      case KvCommand.Topology request -> topology.run(request, reply);
      case KvCommand.Backup request -> backups.run(request, reply);
      case KvCommand.PolicyGet request -> reply.accept(policies.get(request));
      case KvCommand.PolicyList request -> reply.accept(policies.list());
      case KvCommand.PolicySet request -> policies.set(request, reply);
      case KvCommand.PolicyDel request -> policies.delete(request, reply);
    }
  }
}
