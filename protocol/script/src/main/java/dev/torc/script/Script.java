package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.code.Parser;
import dev.torc.script.code.Prototype;
import dev.torc.script.code.SyntaxError;
import dev.torc.script.host.ScriptFlag;
import dev.torc.script.host.ScriptHost;
import dev.torc.script.library.Libraries;
import dev.torc.script.machine.Closure;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.Sha1;
import java.util.Arrays;
import java.util.Set;

/**
 * A script of EVAL: Lua 5.1 with the libraries of Redis. It is compiled once. It has no state, so several threads can
 * run it at the same time. A run uses the calling thread, and has no effect but the calls to its {@link ScriptHost}.
 *
 * <p>
 * The first run of a process loads the libraries, which takes about a tenth of a second. So a server should run an
 * empty script when it starts.
 */
public final class Script {
  private static final String SOURCE = "@user_script";

  private final String sha1;
  private final FirstLine firstLine;
  private final Prototype code;

  private Script(String sha1, FirstLine firstLine, Prototype code) {
    this.sha1 = sha1;
    this.firstLine = firstLine;
    this.code = code;
  }

  /** @throws ScriptException if the text is no script */
  public static Script compile(Bytes text) {
    return compile(text, CodeLimit.NEW);
  }

  /** @throws ScriptException if the text is no script, or exceeds the limit */
  public static Script compile(Bytes text, CodeLimit limit) {
    var firstLine = FirstLine.of(text.array());
    byte[] program = firstLine.size() == 0
        ? text.array()
        : Arrays.copyOfRange(text.array(), firstLine.size(), text.size());
    try {
      return new Script(Sha1.of(text.array()), firstLine, Parser.parse(program, SOURCE, limit).shared());
    } catch (SyntaxError error) {
      var message = Bytes.of(LuaString.bytes(error.getMessage())).text();
      throw new ScriptException("Error compiling script (new function): " + message, error.isAtLimit());
    }
  }

  /** @throws ScriptException if so much compiled code may not be held together */
  public static void checkCodeBytes(long bytes, CodeLimit limit) {
    if (!limit.allows(bytes)) {
      throw new ScriptException(limit.error() + " together", true);
    }
  }

  /** The name of the script for EVALSHA: 40 hexadecimal digits. */
  public String sha1() {
    return sha1;
  }

  /** The estimated memory of the compiled code. */
  public long codeBytes() {
    return code.codeBytes();
  }

  /** Whether the first line begins with {@code #!}. Without it, Redis is less strict about the keys of the script. */
  public boolean declaresFlags() {
    return firstLine.size() > 0;
  }

  public Set<ScriptFlag> flags() {
    return firstLine.flags();
  }

  public ScriptResult run(ScriptInput input, ScriptHost host) {
    return ScriptRun.run(sha1,
        () -> Libraries.machine(host, input.memoryBytes(), input.seed(), input.keys(), input.arguments()),
        machine -> machine.callForOne(new Closure(code, machine.memory())));
  }
}
