package dev.torc.script.code;

/** How errors name the source of a text. */
final class SourceName {
  private static final int SHORT = 60;
  private static final int LONG = 80;
  /** What C reserves for {@code [string "..."]}, blanks and a zero byte. */
  private static final int FRAME = 17;
  private static final int FILE_FRAME = 8;

  private SourceName() {}

  /** For errors of a run. */
  static String of(String source) {
    return of(source, SHORT);
  }

  /** For errors of the syntax. */
  static String ofSyntax(String source) {
    return of(source, LONG);
  }

  private static String of(String source, int size) {
    if (source.startsWith("=")) {
      return source.substring(1, Math.min(source.length(), size));
    }
    if (source.startsWith("@")) {
      int from = source.length() - (size - FILE_FRAME);
      return from <= 1 ? source.substring(1) : "..." + source.substring(from);
    }
    int end = 0;
    while (end < source.length() && "\n\r\0".indexOf(source.charAt(end)) < 0) {
      end++;
    }
    int shown = Math.min(end, size - FRAME);
    boolean isCut = shown < source.length() && source.charAt(shown) != 0;
    return "[string \"" + source.substring(0, shown) + (isCut ? "..." : "") + "\"]";
  }
}
