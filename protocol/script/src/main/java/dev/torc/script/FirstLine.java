package dev.torc.script;

import dev.torc.script.host.ScriptFlag;
import dev.torc.script.value.LuaString;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * The first line of a script, if it begins with {@code #!}.
 *
 * @param size the bytes before the line's end; 0 without such a line
 */
record FirstLine(int size, Set<ScriptFlag> flags) {
  /** Each word is an object. So the rest of a longer line stays one word, which is invalid. */
  static final int MAX_WORDS = 1000;
  private static final String FLAGS = "flags=";

  static FirstLine of(byte[] text) {
    if (text.length < 2 || text[0] != '#' || text[1] != '!') {
      return new FirstLine(0, EnumSet.noneOf(ScriptFlag.class));
    }
    int end = 0;
    while (end < text.length && text[end] != '\n') {
      end++;
    }
    if (end == text.length) {
      throw new ScriptException("Invalid script shebang");
    }
    var words = LuaString.constant(Arrays.copyOf(text, end)).text().strip().split("\\s+", MAX_WORDS);
    if (!words[0].equals("#!lua")) {
      throw new ScriptException("Unexpected engine in script shebang: " + words[0]);
    }
    var flags = EnumSet.noneOf(ScriptFlag.class);
    for (int i = 1; i < words.length; i++) {
      if (!words[i].startsWith(FLAGS)) {
        throw new ScriptException("Unknown lua shebang option: " + words[i]);
      }
      var listed = words[i].substring(FLAGS.length());
      for (var word : listed.isEmpty() ? new String[0] : listed.split(",", MAX_WORDS)) {
        flags.add(flag(word));
      }
    }
    return new FirstLine(end, flags);
  }

  private static ScriptFlag flag(String word) {
    return ScriptFlag.find(word, true)
        .orElseThrow(() -> new ScriptException("Unexpected flag in script shebang: " + word));
  }
}
