package dev.torc.script.library;

import dev.torc.script.value.LuaString;
import dev.torc.script.value.NumberScanner;

/** Integers of any base, as C's {@code strtoul} reads them. */
final class IntegerText {

  private IntegerText() {}

  /** The number that the whole text means, or null. Numbers beyond 64 bits become the largest one. */
  static Double parse(LuaString text, int base) {
    int at = 0;
    while (NumberScanner.isSpace(octet(text, at))) {
      at++;
    }
    boolean isNegative = octet(text, at) == '-';
    if (isNegative || octet(text, at) == '+') {
      at++;
    }
    if (base == 16 && octet(text, at) == '0' && (octet(text, at + 1) | 0x20) == 'x' && digit(text, at + 2, base) >= 0) {
      at += 2;
    }
    int first = at;
    long value = 0;
    boolean isTooLarge = false;
    for (int digit = digit(text, at, base); digit >= 0; digit = digit(text, ++at, base)) {
      isTooLarge |= Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0;
      value = value * base + digit;
    }
    if (at == first) {
      return null;
    }
    while (NumberScanner.isSpace(octet(text, at))) {
      at++;
    }
    if (octet(text, at) != 0) {
      return null;
    }
    return toDouble(isTooLarge ? -1 : isNegative ? -value : value);
  }

  private static int octet(LuaString text, int index) {
    return index < text.size() ? text.at(index) : 0;
  }

  private static int digit(LuaString text, int index, int base) {
    int octet = octet(text, index);
    return octet < 0x80 ? Character.digit(octet, base) : -1;
  }

  /** The value of the 64 bits without a sign. */
  static double toDouble(long unsigned) {
    return unsigned >= 0 ? unsigned : ((unsigned >>> 1) | (unsigned & 1)) * 2.0;
  }
}
