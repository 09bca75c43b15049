package dev.torc.verticles.client.connection;

import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.resp.RespValue;
import java.util.function.Consumer;

/** Runs the commands of the connections of one event loop. */
public interface CommandHandler {
  /**
   * Runs a command that has no path of keys. The reply follows once, now or later, on this loop.
   *
   * @param by the terms of the connection when the command came
   */
  void run(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply);

  /**
   * Whether a command that {@link #changesMessages} may run. SUBSCRIBE waits until the other nodes know that this one
   * listens. UNSUBSCRIBE waits for the messages that this node holds back.
   *
   * @param later otherwise follows on any thread, when the command may run
   */
  default boolean mayListen(Command command, ClientConnection connection, Runnable later) {
    return true;
  }

  /** @param row of the command; null if it is unknown */
  default CommandPath choose(CommandSpec row, Command command, ConnectionTerms by) {
    return CommandPath.Unordered.OWN;
  }

  /** Runs any command on the path that was chosen for it. */
  default void follow(CommandPath path, CommandCall call, ClientConnection connection) {
    run(call.command(), connection, call.by(), call.reply());
  }

  /**
   * Whether the next command of the connection is read only after the reply to this one. A command may wait for a long
   * time. Or it may change the users or the terms of the connection after a wait, as WATCH and EXEC do. So the terms
   * change only between two commands, in the order of the pipeline.
   */
  static boolean isAwaited(Command command) {
    return mayWaitLong(command) || command instanceof AclCommand.SetUser || command instanceof AclCommand.DelUser
        || command instanceof ServerCommand.ConfigSet || command instanceof ServerCommand.Shutdown
        || command instanceof TransactionCommand.Exec
        || command instanceof TransactionCommand.Watch || command instanceof ConnectionCommand.ClientTracking
        || concernsOthers(command);
  }

  /** Whether the command names, lists or pauses other connections. */
  static boolean concernsOthers(Command command) {
    return command instanceof ConnectionCommand.ClientList || command instanceof ConnectionCommand.ClientKill
        || command instanceof ConnectionCommand.ClientUnblock || command instanceof ConnectionCommand.ClientPause
        || command instanceof ConnectionCommand.ClientUnpause;
  }

  /** Whether the command waits for an element, for replicas or for its reader, as long as its client wants. */
  static boolean mayWaitLong(Command command) {
    return BlockingCommand.waits(command) || command instanceof KeyspaceCommand.Wait
        || command instanceof KeyspaceCommand.WaitAof || command instanceof ConnectionCommand.Sync;
  }

  /** Whether the reply to WAIT or WAITAOF counts fewer replicas than the client has waited for. */
  static boolean hasWaited(Command command, RespValue reply) {
    if (command instanceof KeyspaceCommand.WaitAof wait && reply instanceof RespValue.Array(var counts)) {
      return isBelow(counts.getFirst(), wait.local() ? 1 : 0) || isBelow(counts.getLast(), wait.replicas());
    }
    return command instanceof KeyspaceCommand.Wait wait && isBelow(reply, wait.replicas());
  }

  private static boolean isBelow(RespValue count, long wanted) {
    return count instanceof RespValue.Int(var value) && value < wanted;
  }

  /**
   * Whether the command concerns only the connection itself. Such commands run at once, in the order in which they were
   * sent.
   */
  static boolean isAtOnce(Command command) {
    return command instanceof ConnectionCommand
        && !(command instanceof ConnectionCommand.ClientTracking || command instanceof ConnectionCommand.Sync
            || concernsOthers(command))
        || command instanceof Command.Refused
        || command instanceof Command.Answered || command instanceof PubSubCommand.Subscribe
        || command instanceof PubSubCommand.Unsubscribe || command instanceof KvCommand.Levels
        || command instanceof KvCommand.SessionBegin || command instanceof KvCommand.SessionResume
        || command instanceof KvCommand.SessionEnd;
  }

  /** Whether the command changes which messages the client gets, or their form. */
  static boolean changesMessages(Command command) {
    return command instanceof PubSubCommand.Subscribe || command instanceof PubSubCommand.Unsubscribe
        || command instanceof ConnectionCommand.Monitor || command instanceof ConnectionCommand.Reset
        || command instanceof ConnectionCommand.Hello;
  }
}
