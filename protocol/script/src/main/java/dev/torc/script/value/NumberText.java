package dev.torc.script.value;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Numbers as text, exactly as C's {@code printf} writes them. The digits come from the exact binary value and are
 * rounded half to even.
 */
public final class NumberText {
  /** {@code %.14g}: {@code tostring}, concatenation and JSON. */
  public static final int SHORT = 14;
  /** {@code %.17g}: the arguments of commands. No number is changed. */
  public static final int EXACT = 17;

  private static final int SMALLEST_FIXED_EXPONENT = -4;
  private static final double EXACT_INTEGERS = 9e15;
  private static final long[] POWERS = new long[EXACT + 1];

  static {
    POWERS[0] = 1;
    for (int i = 1; i < POWERS.length; i++) {
      POWERS[i] = POWERS[i - 1] * 10;
    }
  }

  private NumberText() {}

  /** As {@code %.14g}. */
  public static String of(double number) {
    return general(number, SHORT);
  }

  /** As {@code %.Ng}. */
  public static String general(double number, int precision) {
    long whole = (long) number;
    if (whole == number && Math.abs(number) < Math.min(POWERS[precision], EXACT_INTEGERS)
        && (whole != 0 || !isNegative(number))) {
      return Long.toString(whole);
    }
    if (Double.isNaN(number) || Double.isInfinite(number)) {
      return special(number);
    }
    var text = general(Math.abs(number), precision, false);
    return isNegative(number) ? "-" + text : text;
  }

  /** Also true for -0 and for the NaN that C writes as {@code -nan}. */
  public static boolean isNegative(double number) {
    return Double.doubleToRawLongBits(number) < 0;
  }

  /** With its sign: {@code inf}, {@code -inf}, {@code nan} or {@code -nan}. */
  public static String special(double number) {
    return (isNegative(number) ? "-" : "") + (Double.isNaN(number) ? "nan" : "inf");
  }

  /**
   * As {@code %.Ng} or {@code %#.Ng}.
   *
   * @param number finite and not negative
   * @param keepsZeros whether zeros at the end and the point stay
   */
  public static String general(double number, int precision, boolean keepsZeros) {
    int digits = Math.max(precision, 1);
    var rounded = rounded(number, digits);
    int exponent = exponent(rounded);
    boolean isFixed = exponent >= SMALLEST_FIXED_EXPONENT && exponent < digits;
    var text = isFixed
        ? fixed(rounded, digits - 1 - exponent, keepsZeros)
        : mantissa(rounded, digits - 1, keepsZeros);
    var plain = keepsZeros ? text : withoutZeros(text);
    return isFixed ? plain : plain + exponentText(exponent);
  }

  private static BigDecimal rounded(double number, int digits) {
    if (digits < EXACT - 1 && (number >= Double.MIN_NORMAL || number == 0)) {
      // Java's shortest text names the number uniquely. If it is short enough, no rounding is needed.
      var shortest = new BigDecimal(Double.toString(number));
      if (shortest.precision() <= digits) {
        return shortest;
      }
    }
    return new BigDecimal(number).round(new MathContext(digits, RoundingMode.HALF_EVEN));
  }

  private static int exponent(BigDecimal number) {
    return number.signum() == 0 ? 0 : number.precision() - number.scale() - 1;
  }

  /** As {@code %.Nf}, for a number that is finite and not negative. */
  public static String fixed(double number, int places, boolean keepsPoint) {
    return fixed(new BigDecimal(number), places, keepsPoint);
  }

  private static String fixed(BigDecimal number, int places, boolean keepsPoint) {
    var text = number.setScale(places, RoundingMode.HALF_EVEN).toPlainString();
    return keepsPoint && places == 0 ? text + "." : text;
  }

  /** As {@code %.Ne}, for a number that is finite and not negative. */
  public static String scientific(double number, int places, boolean keepsPoint) {
    var rounded = new BigDecimal(number).round(new MathContext(places + 1, RoundingMode.HALF_EVEN));
    return mantissa(rounded, places, keepsPoint) + exponentText(exponent(rounded));
  }

  private static String mantissa(BigDecimal number, int places, boolean keepsPoint) {
    return fixed(number.signum() == 0 ? number : number.scaleByPowerOfTen(-exponent(number)), places, keepsPoint);
  }

  private static String exponentText(int exponent) {
    int size = Math.abs(exponent);
    return (exponent < 0 ? "e-" : "e+") + (size < 10 ? "0" : "") + size;
  }

  private static String withoutZeros(String text) {
    if (text.indexOf('.') < 0) {
      return text;
    }
    int end = text.length();
    while (text.charAt(end - 1) == '0') {
      end--;
    }
    return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
  }
}
