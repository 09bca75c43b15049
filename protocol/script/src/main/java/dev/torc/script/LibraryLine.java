package dev.torc.script;

import dev.torc.protocol.Bytes;
import dev.torc.script.library.Registration;
import dev.torc.script.value.LuaString;
import java.util.Arrays;

/**
 * The first line of a library, such as {@code #!lua name=mylib}.
 *
 * @param size the bytes before the line's end
 */
record LibraryLine(int size, String name) {
  private static final String NAME = "name=";

  static LibraryLine of(Bytes text) {
    byte[] bytes = text.array();
    if (bytes.length < 2 || bytes[0] != '#' || bytes[1] != '!') {
      throw new ScriptException("Missing library metadata");
    }
    int end = 0;
    while (end < bytes.length && bytes[end] != '\n') {
      end++;
    }
    if (end == bytes.length) {
      throw new ScriptException("Invalid library metadata");
    }
    var words = LuaString.constant(Arrays.copyOf(bytes, end)).text().strip().split("\\s+", FirstLine.MAX_WORDS);
    String name = null;
    for (int i = 1; i < words.length; i++) {
      if (!words[i].regionMatches(true, 0, NAME, 0, NAME.length())) {
        throw new ScriptException("Invalid metadata value given: " + words[i]);
      }
      if (name != null) {
        throw new ScriptException("Invalid metadata value, name argument was given multiple times");
      }
      name = unquoted(words[i].substring(NAME.length()));
    }
    if (name == null) {
      throw new ScriptException("Library name was not given");
    }
    if (!Registration.isName(name)) {
      throw new ScriptException(Registration.WRONG_NAME);
    }
    if (!words[0].equalsIgnoreCase("#!lua")) {
      throw new ScriptException("Engine '" + words[0].substring(2) + "' not found");
    }
    return new LibraryLine(end, name);
  }

  private static String unquoted(String word) {
    boolean isQuoted = word.length() > 1 && (word.startsWith("\"") && word.endsWith("\"")
        || word.startsWith("'") && word.endsWith("'"));
    return isQuoted ? word.substring(1, word.length() - 1) : word;
  }
}
