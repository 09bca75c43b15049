package dev.torc.verticles.client.script;

import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.PubSubCommands;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.function.Consumer;

/** The commands about scripts, functions and transactions. There is one for each event loop. */
public final class ScriptCommands {
  private final Vertx vertx;
  private final KeyCommands keys;
  private final NodeInterpreter interpreter;
  private final StoredScripts scripts;
  private final FunctionCommands functions;
  private final ScriptCalls calls;
  private final Transactions transactions;

  /**
   * @param others runs the commands that follow a transaction
   * @param context the event loop
   */
  public ScriptCommands(CommandHandler others, PubSubCommands messages, KeyCommands keys, NodeState node,
      NodeInterpreter interpreter, Requests requests, Context context) {
    this.vertx = context.owner();
    this.keys = keys;
    this.interpreter = interpreter;
    this.scripts = new StoredScripts(interpreter.scripts(), interpreter.threads(), requests, node.requirements(),
        node.memory(), context, node.config().request().timeoutMillis());
    this.functions = new FunctionCommands(interpreter.functions(), interpreter.threads(), requests, node.requirements(),
        context,
        node.config().client().maxBulkBytes());
    this.calls = new ScriptCalls(scripts, functions, new HeldTexts(node.memory().elements()));
    this.transactions = new Transactions(others, messages, keys, calls);
  }

  public void run(ScriptCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case ScriptCommand.Eval eval -> call(eval, connection, by, reply);
      case ScriptCommand.Load load -> scripts.load(load.script(), reply);
      case ScriptCommand.Exists exists -> scripts.exists(exists.shas(), reply);
      case ScriptCommand.Flush flush -> scripts.flush(reply);
      case ScriptCommand.Kill kill -> interpreter.killEverywhere(vertx, reply);
    }
  }

  public void run(FunctionCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case FunctionCommand.Call call -> call(call, connection, by, reply);
      case FunctionCommand.Kill kill -> interpreter.killEverywhere(vertx, reply);
      default -> functions.run(command, connection, reply);
    }
  }

  public void run(TransactionCommand command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    transactions.run(command, connection, by, reply);
  }

  /** The command takes its place before its code is found, which may take long. */
  private void call(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    var declared = KeyCommands.keys(command, by.database());
    var refusal = keys.refusalOfSlots(declared);
    if (refusal.isPresent()) {
      reply.accept(RespValue.error(refusal.get()));
      return;
    }
    keys.lines().enter(connection, by, reply, place -> calls.find(command, place, found -> {
      var text = calls.hold(command, found, place);
      var call = found.call();
      long sentMillis = connection.wallMillis();
      place.send(keys.work(call, declared, Map.of(call.sha1(), text), call.isReadOnly(), by), result -> {
        ScriptCalls.log(result, sentMillis, connection, by);
        place.answer(ProgramReplies.of(result));
      }, place::fail);
    }, place::answer));
  }

  /**
   * Learns what other nodes have changed. Called once a second on one event loop of the node, and after such a change.
   *
   * @param then also follows if a read fails
   */
  public void readStored(Runnable then) {
    functions.readStored(() -> scripts.readMark(then));
  }
}
