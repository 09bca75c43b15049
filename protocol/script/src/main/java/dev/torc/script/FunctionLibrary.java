package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.code.Parser;
import dev.torc.script.code.Prototype;
import dev.torc.script.code.SyntaxError;
import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import dev.torc.script.host.ScriptFlag;
import dev.torc.script.host.ScriptHost;
import dev.torc.script.library.Libraries;
import dev.torc.script.library.Registration;
import dev.torc.script.machine.Closure;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.Machine;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.Sha1;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A library of FUNCTION LOAD. Its code registers functions, and FCALL runs one of them. Each call runs the code of the
 * library again before the function. So a call has no state of earlier calls, and can run on any node.
 */
public final class FunctionLibrary {
  private static final String SOURCE = "@user_function";

  private final String name;
  private final Bytes text;
  private final String sha1;
  private final Prototype code;
  private final List<Function> functions;

  /** @param description empty if the library gives none */
  public record Function(String name, Optional<Bytes> description, Set<ScriptFlag> flags) {}

  private FunctionLibrary(String name, Bytes text, Prototype code, List<Function> functions) {
    this.name = name;
    this.text = text;
    this.sha1 = Sha1.of(text.array());
    this.code = code;
    this.functions = functions;
  }

  /**
   * Compiles the library, and runs its code once to learn its functions.
   *
   * @param input only the limit of the memory and the seed are used
   * @throws ScriptException if the text is no library
   */
  public static FunctionLibrary load(Bytes text, CodeLimit limit, ScriptInput input, ScriptHost host) {
    var firstLine = LibraryLine.of(text);
    byte[] program = Arrays.copyOfRange(text.array(), firstLine.size(), text.size());
    Prototype code;
    try {
      code = Parser.parse(program, SOURCE, limit).shared();
    } catch (SyntaxError error) {
      throw new ScriptException("Error compiling function: " + Bytes.of(LuaString.bytes(error.getMessage())).text());
    }
    var functions = registered(code, input, host).stream()
        .map(it -> new Function(it.name(), it.description(), it.flags())).toList();
    if (functions.isEmpty()) {
      throw new ScriptException("No functions registered");
    }
    return new FunctionLibrary(firstLine.name(), text, code, functions);
  }

  private static List<Registration> registered(Prototype code, ScriptInput input, ScriptHost host) {
    try {
      var machine = Libraries.loader(host, input.memoryBytes(), input.seed());
      try {
        return registered(code, machine);
      } catch (LuaError error) {
        throw failed(Libraries.message(error, machine));
      }
    } catch (RunStopped stopped) {
      throw failed(stopped.end() == End.MEMORY ? "ERR " + stopped.getMessage() : "ERR FUNCTION LOAD timeout");
    } catch (StackOverflowError tooDeep) {
      throw failed("ERR stack overflow");
    }
  }

  private static ScriptException failed(String why) {
    return new ScriptException("Error registering functions: " + why);
  }

  private static List<Registration> registered(Prototype code, Machine machine) {
    machine.call(new Closure(code, machine.memory()));
    return Libraries.endLoading(machine);
  }

  public String name() {
    return name;
  }

  /** The whole text, with its first line. */
  public Bytes text() {
    return text;
  }

  /** Of the whole text: 40 hexadecimal digits. */
  public String sha1() {
    return sha1;
  }

  /** The estimated memory of the compiled code. */
  public long codeBytes() {
    return code.codeBytes();
  }

  /** In the order in which they were registered. */
  public List<Function> functions() {
    return functions;
  }

  /** @param function one of {@link #functions} */
  public ScriptResult call(String function, ScriptInput input, ScriptHost host) {
    return ScriptRun.run(function, () -> Libraries.loader(host, input.memoryBytes(), input.seed()), machine -> {
      var called = registered(code, machine).stream().filter(it -> it.name().equals(function)).findFirst();
      return machine.callForOne(called.orElseThrow().body(), Libraries.list(input.keys(), machine.memory()),
          Libraries.list(input.arguments(), machine.memory()));
    });
  }
}
