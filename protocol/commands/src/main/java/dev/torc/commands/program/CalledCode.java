package dev.torc.commands.program;

import dev.torc.protocol.Bytes;
import dev.torc.script.Script;
import dev.torc.script.ScriptException;
import dev.torc.script.ScriptInput;
import dev.torc.script.ScriptResult;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.host.ScriptHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The scripts and libraries of one request. They are found before anything runs, so no cache drops them meanwhile. */
final class CalledCode {
  private final ProgramHost host;
  private final Map<String, Bytes> texts;
  private final Map<String, Code> found = new TreeMap<>();
  private final CodeLimit limit;
  private long heldBytes;

  private interface Code {
    ScriptResult run(String function, ScriptInput input, ScriptHost commands);
  }

  CalledCode(ProgramHost host, Map<String, Bytes> texts, long scriptBytes) {
    this.limit = CodeLimit.NEW.within(scriptBytes);
    this.host = host;
    this.texts = texts;
  }

  boolean findsAll(List<Program> programs) {
    for (var program : programs) {
      for (var step : program.steps()) {
        if (step instanceof Program.Call call
            && found.computeIfAbsent(call.sha1(), sha1 -> find(call).orElse(null)) == null) {
          return false;
        }
      }
    }
    return true;
  }

  boolean isEmpty() { return found.isEmpty(); }

  private Optional<Code> find(Program.Call call) {
    var text = Optional.ofNullable(texts.get(call.sha1()));
    try {
      return call.function().isEmpty()
          ? host.script(call.sha1(), text)
              .map(script -> hold(script.codeBytes(), (function, input, commands) -> script.run(input, commands)))
          : library(call.sha1(), text);
    } catch (ScriptException wrong) {
      // The client's node has compiled the code. So this is a limit, and a transaction fails as a whole.
      return Optional.of((function, input, commands) -> {
        throw new ProgramRun.Stopped(wrong.getMessage());
      });
    }
  }

  /** The libraries of the node are limited when they are loaded. Other versions exist only for this request. */
  private Optional<Code> library(String sha1, Optional<Bytes> text) {
    return host.library(sha1, Optional.empty()).<Code>map(library -> library::call)
        .or(() -> host.library(sha1, text).map(library -> hold(library.codeBytes(), library::call)));
  }

  /** Only stored code can exceed the limit alone, and it still runs. */
  private Code hold(long bytes, Code code) {
    if (CodeLimit.NEW.allows(bytes)) {
      // A node with more memory may have accepted the first script.
      Script.checkCodeBytes(heldBytes + bytes, heldBytes == 0 ? CodeLimit.NONE : limit);
      heldBytes += bytes;
    }
    return code;
  }

  ScriptResult run(Program.Call call, ScriptInput input, ScriptHost commands) {
    return found.get(call.sha1()).run(call.function(), input, commands);
  }
}
