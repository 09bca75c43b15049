package dev.torc.compat.resp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The Lua scripts of {@code scripts.txt}. Each line is one, and so is the text between two lines of angle brackets. */
public final class ScriptTable {
  private static final String TABLE = "/redis/scripts.txt";

  private ScriptTable() {}

  public static List<String> scripts() {
    var scripts = new ArrayList<String>();
    StringBuilder open = null;
    for (var line : lines()) {
      if (line.equals("<<")) {
        open = new StringBuilder();
      } else if (line.equals(">>")) {
        scripts.add(String.valueOf(open));
        open = null;
      } else if (open != null) {
        open.append(open.isEmpty() ? "" : "\n").append(line);
      } else if (!line.isBlank() && !line.startsWith("#")) {
        scripts.add(line);
      }
    }
    return scripts;
  }

  private static List<String> lines() {
    try (var in = ScriptTable.class.getResourceAsStream(TABLE)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.ISO_8859_1).lines().toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
