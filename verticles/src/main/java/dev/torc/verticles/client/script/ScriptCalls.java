package dev.torc.verticles.client.script;

import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.host.ScriptFlag;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.AuditLog;
import dev.torc.verticles.client.connection.ClientConnection;
import java.util.function.Consumer;

/** Finds the code that EVAL, EVALSHA and FCALL run, wherever the cluster has it. */
final class ScriptCalls {
  private final StoredScripts scripts;
  private final FunctionCommands functions;
  private final HeldTexts texts;

  /** @param text of the script or the library, for an executor that lacks it */
  record Found(Program.Call call, Bytes text) {}

  ScriptCalls(StoredScripts scripts, FunctionCommands functions, HeldTexts texts) {
    this.scripts = scripts;
    this.functions = functions;
    this.texts = texts;
  }

  /**
   * @param command EVAL, EVALSHA or FCALL
   * @param failed gets the error of the command
   */
  void find(Command command, Line.LineEntry entry, Consumer<Found> next, Consumer<RespValue> failed) {
    switch (command) {
      case ScriptCommand.Eval eval when eval.isSha() ->
        findBySha(eval.script(), entry, known -> check(eval, known, next, failed), failed);
      case ScriptCommand.Eval eval -> scripts.compile(eval.script(), known -> check(eval, known, next, failed), failed);
      case FunctionCommand.Call call -> functions.find(call,
          found -> next.accept(new Found(new Program.Call(found.library().sha1(), found.function().name(),
              found.function().flags().contains(ScriptFlag.NO_WRITES), call.keys(), call.arguments()),
              found.library().text())),
          failed);
      default -> throw new IllegalArgumentException("it runs no script: " + command);
    }
  }

  /** The copy of the text that counts until the command leaves its line. That of EVAL counts as an argument. */
  Bytes hold(Command command, Found found, Line.LineEntry entry) {
    return command instanceof ScriptCommand.Eval eval && !eval.isSha()
        ? eval.script()
        : texts.hold(found.call().sha1(), found.text(), entry::atLeave);
  }

  /** An earlier EVAL of the pipeline may still compile the script. */
  private void findBySha(Bytes sha, Line.LineEntry entry, Consumer<Scripts.Known> next, Consumer<RespValue> failed) {
    scripts.find(sha, next, error -> entry
        .afterEarlierPrograms(() -> scripts.cached(sha).ifPresentOrElse(next, () -> failed.accept(error))));
  }

  private static void check(ScriptCommand.Eval eval, Scripts.Known known, Consumer<Found> next,
      Consumer<RespValue> failed) {
    boolean writes = !known.script().flags().contains(ScriptFlag.NO_WRITES);
    if (eval.isReadOnly() && known.script().declaresFlags() && writes) {
      failed.accept(RespValue.error(Errors.SCRIPT_WRITES));
    } else {
      next.accept(new Found(new Program.Call(known.script().sha1(), "", eval.isReadOnly() || !writes, eval.keys(),
          eval.arguments()), known.text()));
    }
  }

  /** Logs the flushes of a program's scripts, and notes for ACL LOG what they were not allowed to use. */
  static void log(ProgramResult result, long sentMillis, ClientConnection connection, ConnectionTerms by) {
    AuditLog.onResult(result, sentMillis, connection, by);
    for (var denied : result.denials()) {
      connection.log(AclLog.Reason.valueOf(denied.subject().name()), AclLog.Moment.LUA, denied.object(),
          by.identity().user().name());
    }
  }
}
