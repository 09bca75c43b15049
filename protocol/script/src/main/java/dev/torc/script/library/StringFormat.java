package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.NumberText;
import dev.torc.script.value.TextBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The function {@code string.format}: C's {@code printf} with the arguments of Lua. */
final class StringFormat {
  private static final String FLAGS = "-+ #0";
  private static final int DEFAULT_PRECISION = 6;
  /** Longer strings stay as they are, unless the format has a precision. */
  private static final int MAX_FORMATTED = 100;

  private final Arguments in;
  private final LuaString format;
  private final TextBuilder result;
  private int at;
  private int argument = 1;

  // One directive, such as %-5.2f.
  private boolean isLeft;
  private boolean hasPlus;
  private boolean hasBlank;
  private boolean isAlternate;
  private boolean hasZeros;
  private int width;
  private int precision;

  private StringFormat(Arguments in) {
    this.in = in;
    this.format = in.text(1);
    this.result = new TextBuilder(in.memory());
  }

  static Object apply(Arguments in) {
    return new StringFormat(in).apply();
  }

  private int next() {
    return at < format.size() ? format.at(at) : 0;
  }

  private LuaString apply() {
    while (at < format.size()) {
      int octet = format.at(at++);
      if (octet != '%') {
        result.add(octet);
      } else if (next() == '%') {
        at++;
        result.add('%');
      } else {
        if (++argument > in.size()) {
          throw in.wrong(argument, "no value");
        }
        readDirective();
        write(next());
        at++;
      }
    }
    return result.build();
  }

  private void readDirective() {
    int start = at;
    while (next() != 0 && FLAGS.indexOf(next()) >= 0) {
      at++;
    }
    var flags = new String(format.array(), start, at - start, StandardCharsets.ISO_8859_1);
    if (flags.length() > FLAGS.length()) {
      throw in.error("invalid format (repeated flags)");
    }
    isLeft = flags.indexOf('-') >= 0;
    hasPlus = flags.indexOf('+') >= 0;
    hasBlank = flags.indexOf(' ') >= 0;
    isAlternate = flags.indexOf('#') >= 0;
    hasZeros = flags.indexOf('0') >= 0;
    width = readTwoDigits();
    precision = -1;
    if (next() == '.') {
      at++;
      precision = readTwoDigits();
    }
    if (NumberScanner.isDigit(next())) {
      throw in.error("invalid format (width or precision too long)");
    }
  }

  private int readTwoDigits() {
    int value = 0;
    for (int i = 0; i < 2 && NumberScanner.isDigit(next()); i++) {
      value = value * 10 + next() - '0';
      at++;
    }
    return value;
  }

  private void write(int conversion) {
    switch (conversion) {
      case 'c' -> writeChar((int) Arguments.toInteger(in.number(argument)) & 0xff);
      case 'd', 'i' -> writeSigned(Arguments.toInteger(in.number(argument)));
      case 'o', 'u', 'x', 'X' -> writeUnsigned(toUnsigned(in.number(argument)), conversion);
      case 'e', 'E', 'f', 'g', 'G' -> writeNumber(in.number(argument), conversion);
      case 'q' -> writeQuoted(in.text(argument));
      case 's' -> writeString(in.text(argument));
      default -> throw in.error("invalid option '%" + (conversion == 0 ? "" : (char) conversion) + "' to 'format'");
    }
  }

  /** As C converts a number to 64 bits without a sign. */
  static long toUnsigned(double number) {
    return number < 0x1p63 ? Arguments.toInteger(number) : Arguments.toInteger(number - 0x1p63) ^ Long.MIN_VALUE;
  }

  // ---- strings

  private void writeString(LuaString text) {
    if (precision < 0 && text.size() >= MAX_FORMATTED) {
      result.add(text);
      return;
    }
    in.machine().spendOnBytes(text.size());
    var shown = text.cText();
    pad(precision >= 0 && precision < shown.length() ? shown.substring(0, precision) : shown);
  }

  /** In C, a zero byte ends the text. */
  private void writeChar(int octet) {
    if (octet != 0) {
      pad(String.valueOf((char) octet));
    } else if (!isLeft) {
      result.add(" ".repeat(Math.max(width - 1, 0)));
    }
  }

  private void writeQuoted(LuaString text) {
    result.add('"');
    for (int i = 0; i < text.size(); i++) {
      int octet = text.at(i);
      switch (octet) {
        case '"', '\\', '\n' -> result.add('\\').add(octet);
        case '\r' -> result.add("\\r");
        case 0 -> result.add("\\000");
        default -> result.add(octet);
      }
    }
    result.add('"');
  }

  private void pad(String text) {
    var blanks = " ".repeat(Math.max(width - text.length(), 0));
    result.add(isLeft ? text + blanks : blanks + text);
  }

  // ---- numbers

  private String sign(boolean isNegative) {
    return isNegative ? "-" : hasPlus ? "+" : hasBlank ? " " : "";
  }

  private void writeSigned(long value) {
    var digits = value < 0 ? Long.toString(value).substring(1) : Long.toString(value);
    writeInteger(sign(value < 0), value == 0 && precision == 0 ? "" : digits);
  }

  private void writeUnsigned(long value, int conversion) {
    var digits = value == 0 && precision == 0 ? "" : switch (conversion) {
      case 'o' -> Long.toOctalString(value);
      case 'u' -> Long.toUnsignedString(value);
      default -> Long.toHexString(value);
    };
    if (conversion == 'o' && isAlternate && !digits.startsWith("0") && precision <= digits.length()) {
      digits = "0" + digits;
    }
    boolean hasPrefix = isAlternate && value != 0 && (conversion == 'x' || conversion == 'X');
    var text = hasPrefix ? "0x" : "";
    boolean isUpper = conversion == 'X';
    writeInteger(isUpper ? text.toUpperCase(Locale.ROOT) : text,
        isUpper ? digits.toUpperCase(Locale.ROOT) : digits);
  }

  private void writeInteger(String prefix, String digits) {
    int size = precision >= 0
        ? precision
        : hasZeros && !isLeft ? width - prefix.length() : 0;
    pad(prefix + "0".repeat(Math.max(size - digits.length(), 0)) + digits);
  }

  private void writeNumber(double number, int conversion) {
    boolean isNegative = NumberText.isNegative(number);
    boolean isFinite = !Double.isNaN(number) && !Double.isInfinite(number);
    double size = Math.abs(number);
    int digits = precision < 0 ? DEFAULT_PRECISION : precision;
    String text;
    if (!isFinite) {
      text = Double.isNaN(number) ? "nan" : "inf";
    } else {
      text = switch (conversion) {
        case 'e', 'E' -> NumberText.scientific(size, digits, isAlternate);
        case 'f' -> NumberText.fixed(size, digits, isAlternate);
        default -> NumberText.general(size, digits, isAlternate);
      };
    }
    if (conversion == 'E' || conversion == 'G') {
      text = text.toUpperCase(Locale.ROOT);
    }
    var sign = sign(isNegative);
    int zeros = hasZeros && !isLeft && isFinite ? width - sign.length() - text.length() : 0;
    pad(sign + "0".repeat(Math.max(zeros, 0)) + text);
  }
}
