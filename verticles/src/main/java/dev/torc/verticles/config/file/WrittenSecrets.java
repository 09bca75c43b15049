package dev.torc.verticles.config.file;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of {@link Settings#SECRETS} in the text of a file. Without quotation marks, HOCON gives many characters a
 * meaning, and reads another password than the one that was written. Its errors also repeat the text. No message of
 * this class does.
 */
record WrittenSecrets(Path file, String text) {

  private static final String QUOTED = "\"\"\"[\\s\\S]*?\"\"\"+|\"[^\"\\\\\n]*+(?:\\\\.[^\"\\\\\n]*+)*+\"";
  private static final String NAMES = "requirepass|users|secret";
  private static final Pattern KEY = Pattern.compile("(?<![\\w-])\"?(?<key>" + NAMES + ")\"?[ \t]*(?:\\+?=|:)\\s*|"
      + QUOTED + "|(?:#|//).*");
  private static final Pattern PART = Pattern.compile("(?<quoted>" + QUOTED + ")|(?<comment>(?:#|//).*)"
      + "|(?<variable>\\$\\{[^}\n]*})|(?<space>[ \t]+)|(?<end>[\n,}\\[\\]])|(?<special>[$\"{:=+`^?!@*&\\\\])|.",
      Pattern.UNIX_LINES);
  private static final Pattern NAMED = Pattern.compile("(?<![\\w-])(" + NAMES + ")(?![\\w-])");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
  private static final String REMEDY = "write the value in quotation marks, with \\\" for \" and \\\\ for \\";

  /** @throws ConfigException for the first value that HOCON would not read as it stands there */
  void check(Consumer<String> warnings) {
    var found = KEY.matcher(text);
    while (found.find()) {
      if (found.group("key") != null) {
        check(found.group("key"), found.end(), warnings);
      }
    }
  }

  /** Reads one value, or the items of one list. */
  private void check(String key, int start, Consumer<String> warnings) {
    var part = PART.matcher(text).region(start, text.length());
    boolean isInList = false;
    boolean hasPlain = false;
    boolean hasQuoted = false;
    while (part.find()) {
      if (part.group("special") != null || isStray(key, part, hasPlain || hasQuoted)) {
        throw refusal(key, part.start(), "has the character " + part.group() + " outside of quotation marks");
      } else if (part.group("end") != null) {
        isInList = part.group().equals("[") || isInList && !part.group().equals("]");
        if (!isInList) {
          return;
        }
        hasPlain = false;
        hasQuoted = false;
      } else if (part.group("comment") != null) {
        checkComment(key, part, hasPlain || part.start() == start, warnings);
      } else if (part.group("quoted") != null) {
        checkQuoted(key, part, warnings);
        if (hasQuoted && text.charAt(part.start() - 1) == '"') {
          throw refusal(key, part.start(), "has quotation marks in its middle, which would be dropped");
        }
        hasQuoted = true;
      } else if (part.group("space") == null && part.group("variable") == null) {
        hasPlain = true;
      }
      if (hasPlain && hasQuoted) {
        throw refusal(key, part.start(), "has quotation marks in its middle, which would be dropped");
      }
    }
  }

  /** Whether a mark belongs to the value: a bracket that begins no list or ends no block, or a false quotation mark. */
  private boolean isStray(String key, Matcher part, boolean isWithin) {
    return switch (part.group()) {
      case "[" -> isWithin || key.equals("requirepass")
          && !text.substring(part.end()).lines().findFirst().orElse("").contains("]");
      case "}" -> isWithin && count('{') < count('}');
      case "'", "\u2018", "\u2019", "\u201a", "\u201c", "\u201d", "\u201e", "\u00ab", "\u00bb" -> !isWithin;
      default -> false;
    };
  }

  /** Outside of quotation marks and comments. */
  private long count(char bracket) {
    return text.replaceAll(QUOTED + "|(?:#|//).*", "").chars().filter(character -> character == bracket).count();
  }

  private void checkComment(String key, Matcher comment, boolean mayBelongToValue, Consumer<String> warnings) {
    if (!mayBelongToValue) {
      return;
    }
    String mark = comment.group().startsWith("#") ? "#" : "//";
    String before = text.substring(0, comment.start());
    if (!Character.isWhitespace(before.charAt(before.length() - 1)) || before.stripTrailing().matches("(?s).*[=:]")) {
      throw refusal(key, comment.start(), "has " + mark + " outside of quotation marks, where it begins a comment");
    }
    warnings
        .accept(place(comment.start()) + "the value of " + key + " ends before " + mark + ", which begins a comment;"
            + " write it in quotation marks");
  }

  private void checkQuoted(String key, Matcher quoted, Consumer<String> warnings) {
    // The other keys take a text with several lines.
    String escaped = key.equals("requirepass") ? "\"\\/u" : "\"\\/un";
    if (!quoted.group().startsWith("\"\"\"")
        && ESCAPE.matcher(quoted.group()).results().anyMatch(escape -> !escaped.contains(escape.group(1)))) {
      throw refusal(key, quoted.start(), "has a single backslash, which begins an escape");
    }
    if (quoted.group().matches("\"\\$\\{[^}]*}\"")) {
      warnings.accept(place(quoted.start()) + "the value of " + key + " is taken literally; a variable stands outside"
          + " of the quotation marks");
    }
  }

  /** The refusal in place of an error of HOCON; empty if the line names no secret. */
  Optional<ConfigException> hiding(int line, String cause) {
    var lines = text.lines().toList();
    // HOCON may notice an error at the end of a line only in the next one.
    for (int i = Math.min(line, lines.size()); i >= Math.max(1, line - 1); i--) {
      var named = NAMED.matcher(lines.get(i - 1));
      if (named.find() && !lines.get(i - 1).stripLeading().startsWith("#")
          && (i == line || !isWhole(lines.get(i - 1)))) {
        return Optional.of(ConfigException.line(file + ": " + i + ": the value of " + named.group() + " " + cause + "; "
            + REMEDY + ", as in " + named.group() + " = \"...\""));
      }
    }
    return Optional.empty();
  }

  private static boolean isWhole(String line) {
    return line.matches("[^=:]*[=:]\\s*(?:" + QUOTED + "|[\\w-]+)\\s*");
  }

  private ConfigException refusal(String key, int index, String cause) {
    return ConfigException.line(place(index) + "the value of " + key + " " + cause + "; " + REMEDY);
  }

  private String place(int index) {
    return file + ": " + (1 + text.substring(0, index).chars().filter(character -> character == '\n').count()) + ": ";
  }
}
