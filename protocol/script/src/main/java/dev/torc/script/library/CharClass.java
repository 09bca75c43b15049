package dev.torc.script.library;

import dev.torc.script.value.NumberScanner;
import java.util.HexFormat;

/** The classes of chars, as C knows them without a locale. */
final class CharClass {
  private CharClass() {}

  static boolean isUpper(int c) {
    return c >= 'A' && c <= 'Z';
  }

  static boolean isLower(int c) {
    return c >= 'a' && c <= 'z';
  }

  static boolean isLetter(int c) {
    return isLower(c | 0x20) && c < 0x80;
  }

  private static boolean isControl(int c) {
    return c < ' ' || c == 127;
  }

  private static boolean isPunctuation(int c) {
    return c > ' ' && c < 127 && !isLetter(c) && !NumberScanner.isDigit(c);
  }

  static int toUpper(int c) {
    return isLower(c) ? c - 32 : c;
  }

  static int toLower(int c) {
    return isUpper(c) ? c + 32 : c;
  }

  /** Whether the char belongs to the class {@code %name} of a pattern. Any other name stands for itself. */
  static boolean matches(int c, int name) {
    boolean isIn;
    switch (toLower(name)) {
      case 'a' -> isIn = isLetter(c);
      case 'c' -> isIn = isControl(c);
      case 'd' -> isIn = NumberScanner.isDigit(c);
      case 'l' -> isIn = isLower(c);
      case 'p' -> isIn = isPunctuation(c);
      case 's' -> isIn = NumberScanner.isSpace(c);
      case 'u' -> isIn = isUpper(c);
      case 'w' -> isIn = isLetter(c) || NumberScanner.isDigit(c);
      case 'x' -> isIn = HexFormat.isHexDigit(c);
      case 'z' -> isIn = c == 0;
      default -> {
        return name == c;
      }
    }
    return isIn != isUpper(name);
  }
}
