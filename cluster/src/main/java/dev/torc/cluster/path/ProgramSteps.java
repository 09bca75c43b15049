package dev.torc.cluster.path;

import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.commands.CommandInterpreter;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TransactionCommand;

/** Which commands an executor runs as the steps of a program. */
public final class ProgramSteps {
  private ProgramSteps() {}

  public static boolean isCall(Command command) {
    return command instanceof ScriptCommand.Eval || command instanceof FunctionCommand.Call;
  }

  /** Whether the command may read or write keys that it does not name. */
  public static boolean usesAnyKey(Command command) {
    return isCall(command) || command instanceof KeyspaceCommand.Flush
        || (command instanceof CollectionCommand.Sort sort && sort.sorting().hasReferences());
  }

  public static boolean isStep(Command command) {
    return CommandInterpreter.executes(command) || isCall(command) || command instanceof ConnectionCommand.Ping
        || command instanceof ConnectionCommand.Echo || command instanceof ConnectionCommand.Select
        || command instanceof ServerCommand.Time;
  }

  /** Whether the transaction is a program that leaves the connection as it is, so that later commands may follow it. */
  public static boolean isOrdered(TransactionCommand.Exec exec, ConnectionTerms by) {
    for (var it : exec.commands()) {
      if (it instanceof ConnectionCommand.Select || !(isStep(it) || it instanceof PubSubCommand.Publish)) {
        return false;
      }
    }
    return usesKeys(exec, by);
  }

  public static boolean usesKeys(TransactionCommand.Exec exec, ConnectionTerms by) {
    for (var command : exec.commands()) {
      if (!command.keys().isEmpty() || isCall(command)) {
        return true;
      }
    }
    return !by.watched().isEmpty();
  }
}
