package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.host.ScriptHost;
import java.util.List;

/** Short ways to run a script. */
final class Running {
  static final int MEMORY_BYTES = 1 << 20;

  private Running() {}

  static ScriptInput input(List<String> keys, String... arguments) {
    return new ScriptInput(keys.stream().map(Bytes::of).toList(), List.of(arguments).stream().map(Bytes::of).toList(),
        ScriptInput.FIRST_SEED, MEMORY_BYTES);
  }

  static ScriptResult run(String text, ScriptHost host) {
    return Script.compile(Bytes.of(text)).run(input(List.of()), host);
  }

  static ScriptResult run(String text) {
    return run(text, new MemoryStore());
  }

  /** The reply as text: strings and numbers as they are, lists in brackets. */
  static String reply(String text) {
    return shown(run(text).reply());
  }

  static String shown(RespValue value) {
    return switch (value) {
      case RespValue.Bulk bulk -> bulk.bytes().text();
      case RespValue.Int number -> Long.toString(number.value());
      case RespValue.Simple simple -> "+" + simple.text();
      case RespValue.Error error -> "-" + error.text();
      case RespValue.Nil nil -> "nil";
      case RespValue.Array array -> array.items().stream().map(Running::shown).toList().toString();
      default -> value.toString();
    };
  }
}
