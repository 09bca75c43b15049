package dev.torc.script.value;

import java.nio.charset.StandardCharsets;

/**
 * Reads a number at the start of a text, as C's {@code strtod} does: decimal, hexadecimal, infinite or not a number.
 * The text ends at its first zero byte.
 */
public final class NumberScanner {
  private static final int MAX_EXPONENT = 100_000;
  /** More than a double holds. Further digits only decide the rounding. */
  private static final int MAX_HEXADECIMAL_DIGITS = 20;
  private static final int MAX_DECIMAL_DIGITS = 800;

  private final byte[] text;
  private final int start;
  private int at;
  private double value;

  private NumberScanner(byte[] text, int start) {
    this.text = text;
    this.start = start;
    this.at = start;
  }

  public static NumberScanner scan(byte[] text, int start) {
    var scanner = new NumberScanner(text, start);
    scanner.scan();
    return scanner;
  }

  /** The number that the whole text means to Lua, or null. Spaces around it are allowed. */
  public static Double parse(LuaString string) {
    byte[] text = string.array();
    int size = text.length;
    if (size > 0 && size < 16) {
      long whole = digits(text);
      if (whole >= 0) {
        return (double) whole;
      }
    }
    var scanner = scan(text, 0);
    if (scanner.end() == 0) {
      return null;
    }
    int end = scanner.end();
    while (isSpace(octet(text, end))) {
      end++;
    }
    return octet(text, end) == 0 ? (Double) scanner.value : null;
  }

  private static long digits(byte[] text) {
    long whole = 0;
    for (byte octet : text) {
      int digit = octet - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      whole = whole * 10 + digit;
    }
    return whole;
  }

  public double value() {
    return value;
  }

  /** The place after the number, or the start if there is none. */
  public int end() {
    return at;
  }

  private static int octet(byte[] text, int index) {
    return index < text.length ? text[index] & 0xff : 0;
  }

  private int next() {
    return octet(text, at);
  }

  /** As C's {@code isspace}. */
  public static boolean isSpace(int octet) {
    return octet == ' ' || octet >= '\t' && octet <= '\r';
  }

  public static boolean isDigit(int octet) {
    return octet >= '0' && octet <= '9';
  }

  private void scan() {
    while (isSpace(next())) {
      at++;
    }
    boolean isNegative = next() == '-';
    if (isNegative || next() == '+') {
      at++;
    }
    double size;
    if (isWord("infinity") || isWord("inf")) {
      size = Double.POSITIVE_INFINITY;
    } else if (isWord("nan")) {
      size = Double.NaN;
      skipNote();
    } else if (next() == '0' && (octet(text, at + 1) | 0x20) == 'x' && startsHexadecimal(at + 2)) {
      at += 2;
      size = hexadecimal();
    } else {
      size = decimal();
    }
    value = isNegative ? -size : size;
  }

  private boolean isWord(String word) {
    for (int i = 0; i < word.length(); i++) {
      if ((octet(text, at + i) | 0x20) != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    return true;
  }

  /** {@code nan(123)} is a number too. */
  private void skipNote() {
    if (next() != '(') {
      return;
    }
    int end = at + 1;
    while (isDigit(octet(text, end)) || Character.isLetter(octet(text, end)) || octet(text, end) == '_') {
      end++;
    }
    if (octet(text, end) == ')') {
      at = end + 1;
    }
  }

  private double decimal() {
    int first = at;
    int digits = skipDigits();
    if (next() == '.') {
      at++;
      digits += skipDigits();
    }
    if (digits == 0) {
      at = start;
      return 0;
    }
    int end = at;
    if ((next() | 0x20) == 'e') {
      at++;
      if (next() == '+' || next() == '-') {
        at++;
      }
      if (skipDigits() > 0) {
        end = at;
      }
    }
    at = end;
    return Double.parseDouble(end - first > MAX_DECIMAL_DIGITS
        ? shortened(first, end)
        : new String(text, first, end - first, StandardCharsets.ISO_8859_1));
  }

  /** A short decimal number with the same rounded value. Java's parser needs three times the size of its text. */
  private String shortened(int first, int end) {
    var digits = new StringBuilder();
    boolean hasRest = false;
    long exponent = 0;
    int i = first;
    for (boolean hasPoint = false; i < end && (text[i] | 0x20) != 'e'; i++) {
      if (text[i] == '.') {
        hasPoint = true;
      } else if (digits.length() == MAX_DECIMAL_DIGITS) {
        hasRest |= text[i] != '0';
        exponent += hasPoint ? 0 : 1;
      } else {
        if (text[i] != '0' || !digits.isEmpty()) {
          digits.append((char) text[i]);
        }
        exponent -= hasPoint ? 1 : 0;
      }
    }
    int sign = octet(text, i + 1) == '-' ? -1 : 1;
    long given = 0;
    for (; i < end; i++) {
      given = isDigit(text[i]) ? Math.min(given * 10 + text[i] - '0', Integer.MAX_VALUE) : 0;
    }
    return "0" + digits + (hasRest ? ".1e" : "e") + Math.clamp(exponent + sign * given, -MAX_EXPONENT, MAX_EXPONENT);
  }

  private int skipDigits() {
    int first = at;
    while (isDigit(next())) {
      at++;
    }
    return at - first;
  }

  private boolean startsHexadecimal(int index) {
    int octet = octet(text, index);
    return digit(octet) >= 0 || octet == '.' && digit(octet(text, index + 1)) >= 0;
  }

  private static int digit(int octet) {
    return octet < 0x80 ? Character.digit(octet, 16) : -1;
  }

  private double hexadecimal() {
    var digits = new StringBuilder();
    boolean hasRest = false;
    int exponent = 0;
    for (boolean hasPoint = false; digit(next()) >= 0 || next() == '.' && !hasPoint; at++) {
      if (next() == '.') {
        hasPoint = true;
      } else if (digits.length() == MAX_HEXADECIMAL_DIGITS) {
        hasRest |= next() != '0';
        exponent += hasPoint ? 0 : 4;
      } else {
        if (next() != '0' || !digits.isEmpty()) {
          digits.append((char) next());
        }
        exponent -= hasPoint ? 4 : 0;
      }
    }
    if ((next() | 0x20) == 'p') {
      exponent += binaryExponent();
    }
    return digits.isEmpty() ? 0 : Double.parseDouble("0x" + digits + (hasRest ? ".1p" : "p") + exponent);
  }

  private int binaryExponent() {
    int mark = at++;
    boolean isNegative = next() == '-';
    if (isNegative || next() == '+') {
      at++;
    }
    if (!isDigit(next())) {
      at = mark;
      return 0;
    }
    int size = 0;
    for (; isDigit(next()); at++) {
      size = Math.min(size * 10 + next() - '0', MAX_EXPONENT);
    }
    return isNegative ? -size : size;
  }
}
