package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.value.LuaTable;
import java.util.Locale;
import java.util.function.IntBinaryOperator;

/** The table {@code bit}: operations on the lower 32 bits of a number. The results have a sign. */
final class BitLibrary {
  /** A number plus this one has the whole part, rounded half to even, in its lowest bits. */
  private static final double ROUNDING = 0x1.8p52;
  private static final int SHIFT_MASK = 31;
  private static final int MAX_DIGITS = 8;

  private BitLibrary() {}

  static LuaTable table() {
    return new LibraryTable("bit", 12)
        .add("tobit", in -> (double) bits(in, 1))
        .add("bnot", in -> (double) ~bits(in, 1))
        .add("band", in -> all(in, (a, b) -> a & b))
        .add("bor", in -> all(in, (a, b) -> a | b))
        .add("bxor", in -> all(in, (a, b) -> a ^ b))
        .add("lshift", in -> shift(in, (a, n) -> a << n))
        .add("rshift", in -> shift(in, (a, n) -> a >>> n))
        .add("arshift", in -> shift(in, (a, n) -> a >> n))
        .add("rol", in -> shift(in, Integer::rotateLeft))
        .add("ror", in -> shift(in, Integer::rotateRight))
        .add("bswap", in -> (double) Integer.reverseBytes(bits(in, 1)))
        .add("tohex", BitLibrary::toHexadecimal)
        .build();
  }

  private static int bits(Arguments in, int argument) {
    return (int) Double.doubleToRawLongBits(in.number(argument) + ROUNDING);
  }

  private static Object all(Arguments in, IntBinaryOperator operation) {
    int result = bits(in, 1);
    for (int i = in.size(); i > 1; i--) {
      result = operation.applyAsInt(result, bits(in, i));
    }
    return (double) result;
  }

  private static Object shift(Arguments in, IntBinaryOperator operation) {
    return (double) operation.applyAsInt(bits(in, 1), bits(in, 2) & SHIFT_MASK);
  }

  /** A negative number of digits stands for capital letters. */
  private static Object toHexadecimal(Arguments in) {
    int value = bits(in, 1);
    int digits = in.size() < 2 ? MAX_DIGITS : bits(in, 2);
    var format = digits < 0 ? "%08X" : "%08x";
    int shown = digits == Integer.MIN_VALUE ? MAX_DIGITS : Math.min(Math.abs(digits), MAX_DIGITS);
    return in.string(String.format(Locale.ROOT, format, value).substring(MAX_DIGITS - shown));
  }
}
