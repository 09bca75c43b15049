package dev.torc.script;

import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import dev.torc.script.library.Libraries;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.Machine;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs code of a script, and turns its end into a result. */
final class ScriptRun {
  private ScriptRun() {}

  /** @param name of the script or function, for errors */
  static ScriptResult run(String name, Supplier<Machine> start, Function<Machine, Object> code) {
    try {
      return run(name, start.get(), code);
    } catch (RunStopped stopped) {
      return ScriptResult.failed(stopped.end(), "ERR " + stopped.getMessage());
    } catch (StackOverflowError tooDeep) {
      return ScriptResult.failed(End.RAISED, "ERR stack overflow");
    }
  }

  private static ScriptResult run(String name, Machine machine, Function<Machine, Object> code) {
    try {
      return new ScriptResult(End.RETURNED, Libraries.reply(code.apply(machine), machine));
    } catch (LuaError error) {
      var errorLine = machine.lineOfError();
      machine.memory().checkMessage(errorLine == null ? 0 : errorLine.source().length());
      return ScriptResult.failed(End.RAISED, Libraries.message(error, machine)
          + (errorLine == null
              ? ""
              : " script: " + name + ", on " + errorLine.source() + ":" + errorLine.line() + "."));
    }
  }
}
