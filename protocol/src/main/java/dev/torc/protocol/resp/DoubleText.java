package dev.torc.protocol.resp;

import java.math.BigDecimal;

/** Writes a double as Redis 8 does: with the fewest digits that give the same double again. */
final class DoubleText {
  /** The limits of the form without an exponent. */
  private static final int MOST_ZEROS = 7;
  private static final int MOST_DECIMALS = 6;
  private static final int MOST_EXPONENT = 3;
  /** Up to this, a whole number is its own text. */
  private static final double WHOLE = 0x1p62;

  private DoubleText() {}

  static String of(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == Math.rint(value) && Math.abs(value) <= WHOLE) {
      return Long.toString((long) value);
    }
    var digits = BigDecimal.valueOf(value).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    boolean isPlain = digits.scale() <= 0
        ? -digits.scale() <= MOST_ZEROS
        : digits.scale() <= MOST_DECIMALS || Math.abs(exponent) <= MOST_EXPONENT;
    return isPlain ? digits.toPlainString() : scientific(digits, exponent);
  }

  private static String scientific(BigDecimal number, int exponent) {
    var digits = number.unscaledValue().abs().toString();
    var text = new StringBuilder(number.signum() < 0 ? "-" : "").append(digits.charAt(0));
    if (digits.length() > 1) {
      text.append('.').append(digits, 1, digits.length());
    }
    return text.append('e').append(exponent < 0 ? '-' : '+').append(Math.abs(exponent)).toString();
  }
}
