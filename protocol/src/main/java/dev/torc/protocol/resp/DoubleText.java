package dev.torc.protocol.resp;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Writes a double as Redis 7.0 does: C's {@code %.17g}, so that the text gives the same double again. */
final class DoubleText {
  private static final int DIGITS = 17;
  private static final int LEAST_PLAIN_EXPONENT = -4;
  private static final MathContext PRECISION = new MathContext(DIGITS, RoundingMode.HALF_EVEN);
  /** Below this, a whole number is its own text. */
  private static final double WHOLE = 1e15;

  private DoubleText() {}

  static String of(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == Math.rint(value) && Math.abs(value) < WHOLE) {
      return Long.toString((long) value);
    }
    var digits = new BigDecimal(value).round(PRECISION).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    return exponent >= LEAST_PLAIN_EXPONENT && exponent < DIGITS
        ? digits.toPlainString()
        : scientific(digits, exponent);
  }

  static String ofCoordinate(double value) {
    return new BigDecimal(value).setScale(DIGITS, RoundingMode.HALF_EVEN).stripTrailingZeros().toPlainString();
  }

  private static String scientific(BigDecimal number, int exponent) {
    var digits = number.unscaledValue().abs().toString();
    var text = new StringBuilder(number.signum() < 0 ? "-" : "").append(digits.charAt(0));
    if (digits.length() > 1) {
      text.append('.').append(digits, 1, digits.length());
    }
    int size = Math.abs(exponent);
    return text.append('e').append(exponent < 0 ? '-' : '+').append(size < 10 ? "0" : "").append(size).toString();
  }
}
