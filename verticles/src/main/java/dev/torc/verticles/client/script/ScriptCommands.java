package dev.torc.verticles.client.script;

import dev.torc.cluster.change.Change;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.Level;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.Levels;
import dev.torc.verticles.loop.Requests;
import io.vertx.core.Context;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The commands about scripts and transactions. All others go on to the next handler. There is one for each event loop.
 */
public final class ScriptCommands implements CommandHandler {
  private final CommandHandler others;
  private final Requests requests;
  private final Levels levels;
  private final ProgramThreads threads;
  private final StoredScripts scripts;
  private final FunctionCommands functions;
  private final ScriptCalls calls;
  private final ProgramRequests programs;
  private final Transactions transactions;

  /** @param context the event loop */
  public ScriptCommands(CommandHandler others, NodeState node, Scripts scripts, ProgramThreads threads,
      Requests requests, Context context) {
    this.others = others;
    this.requests = requests;
    this.levels = node.levels();
    this.threads = threads;
    this.scripts = new StoredScripts(scripts, threads, requests, node.memory(), context);
    this.functions = new FunctionCommands(threads.functions(), threads, requests, context,
        node.config().client().maxBulkBytes());
    this.calls = new ScriptCalls(this.scripts, functions);
    this.programs = new ProgramRequests(requests, KeyCommands.over(requests, node, node.notifications()), threads,
        context, node.config());
    this.transactions = new Transactions(this, new CommandParser(node.config().client().maxKeyBytes()),
        new Watches(requests, levels, node.memory()), programs, calls);
  }

  /** At the level STRONG, a command on a collection is a transaction of its own. */
  @Override
  public void run(List<Bytes> words, Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (mayUseElements(command) && isStrong(command, by) && requests.format() >= Change.Run.FORMAT) {
      send(new Program.Words(words), command, connection, by, reply);
    } else {
      run(command, connection, by, reply);
    }
  }

  /** A command that waits is no program. It removes its element by a strong operation at each level. */
  private static boolean mayUseElements(Command command) {
    return command instanceof CollectionCommand && !BlockingCommand.waits(command)
        || command instanceof DataCommand.Dump
        || command instanceof DataCommand.MemoryUsage || command instanceof StrongCommand.Restore;
  }

  /** A command that writes may also read. */
  private boolean isStrong(Command command, ConnectionTerms by) {
    for (var key : command.keys()) {
      if (levels.read(key, by).level() instanceof Level.Strong
          || command.access() != Access.READ && levels.write(key, by).level() instanceof Level.Strong) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void run(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case ScriptCommand.Eval eval -> call(eval, connection, by, reply);
      case FunctionCommand.Call call -> call(call, connection, by, reply);
      case ScriptCommand.Load load -> scripts.load(load.script(), reply);
      case ScriptCommand.Exists exists -> scripts.exists(exists.shas(), reply);
      case ScriptCommand.Flush flush -> scripts.flush(reply);
      case ScriptCommand.Kill kill ->
        reply.accept(threads.kill() ? RespValue.OK : RespValue.error(Errors.SCRIPT_NOT_BUSY));
      case FunctionCommand function -> functions.run(function, reply);
      case TransactionCommand transaction -> transactions.run(transaction, connection, by, reply);
      default -> others.run(command, connection, by, reply);
    }
  }

  private void call(Command call, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    calls.find(call, by.identity().user().name(), script -> send(script, call, connection, by, reply),
        reply);
  }

  /** Has the nodes of the command's keys run a program of one step. */
  private void send(Program.Step step, Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var keys = List.copyOf(new TreeSet<>(command.keys().stream().map(by::key).toList()));
    programs.send(new Program(by.version(), by.database(), keys, false, List.of(step), Map.of(),
        by.session().isPresent()), by, (answer, messages) -> {
          messages.forEach(message -> run(message.publish(), connection, by, receivers -> {}));
          reply.accept(answer);
        });
  }

  /** Called once a second on one event loop of the node. */
  public void onSecond() {
    functions.onSecond();
    scripts.onSecond();
  }
}
