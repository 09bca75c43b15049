package dev.torc.verticles.config.file;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Quotation marks other than {@code "} around a value, and bytes of another encoding. HOCON takes both for a part of
 * the value, for example of a path.
 */
final class ForeignMarks {
  private static final String TYPOGRAPHIC = "\u2018-\u201f\u00ab\u00bb";
  /**
   * Strings and comments may hold any quotation mark. A value starts at the start of a line or after one of five marks.
   */
  private static final Pattern TOKEN = Pattern.compile("\"\"\"[\\s\\S]*?\"\"\""
      + "|\"[^\"\\\\\n]*+(?:\\\\.[^\"\\\\\n]*+)*+\""
      + "|(?<comment>(?:#|//).*)"
      + "|(?:^|[=:\\[{,])[\\s\\p{Z}]*(?<start>['" + TYPOGRAPHIC + "])"
      + "|\"[^\"\n]*(?<end>[" + TYPOGRAPHIC + "])"
      + "|" + SavedText.UNDECODED, Pattern.MULTILINE);

  private ForeignMarks() {}

  /** Refuses the first, with its line. */
  static void check(Path file, String text) {
    var token = TOKEN.matcher(text);
    while (token.find()) {
      String quote = token.group("start") == null ? token.group("end") : token.group("start");
      if (quote != null) {
        throw ConfigException.line(file + ": " + line(text, token) + ": the quotation mark " + quote
            + " is not allowed; allowed: \"");
      }
      if (token.group("comment") == null && token.group().contains(SavedText.UNDECODED)) {
        throw ConfigException
            .line(file + ": " + line(text, token) + ": the value is not in UTF-8; save the file in UTF-8");
      }
    }
  }

  private static long line(String text, Matcher token) {
    return 1 + text.substring(0, token.end()).chars().filter(character -> character == '\n').count();
  }
}
