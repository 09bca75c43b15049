package dev.torc.protocol.json;

import dev.torc.protocol.Bytes;
import java.math.BigDecimal;
import java.math.MathContext;

/** The precisions that FPHA of JSON.SET can give to arrays of numbers. All other numbers have {@link #FP64}. */
public enum FloatType {
  BF16,
  FP16,
  FP32,
  FP64;

  /** A number has no exponent if its first digit stands for one of these powers of ten. */
  private static final int MIN_PLAIN_EXPONENT = -5;
  private static final int MAX_PLAIN_EXPONENT = 15;

  /** The nearest number of this type; infinite if it is out of range. */
  double round(double number) {
    return switch (this) {
      case BF16 -> {
        int bits = Float.floatToIntBits((float) number);
        yield Float.intBitsToFloat((bits + 0x7fff + ((bits >> 16) & 1)) & 0xffff0000);
      }
      case FP16 -> Float.float16ToFloat(Float.floatToFloat16((float) number));
      case FP32 -> (float) number;
      case FP64 -> number;
    };
  }

  /** The fewest digits that give this finite number of the type again: {@code 1.0}, {@code 0.3}, {@code 1e16}. */
  public String text(double number) {
    var text = Double.toString(this == FP64 ? number : shortest(number));
    if (text.indexOf('E') < 0) {
      return text;
    }
    var decimal = new BigDecimal(text).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
      return decimal.scaleByPowerOfTen(-exponent).toPlainString() + "e" + exponent;
    }
    return decimal.toPlainString() + (decimal.scale() <= 0 ? ".0" : "");
  }

  private double shortest(double number) {
    if (this == FP32 || number == 0) {
      return Double.parseDouble(Float.toString((float) number));
    }
    var exact = new BigDecimal(number);
    for (int digits = 1;; digits++) {
      double candidate = exact.round(new MathContext(digits)).doubleValue();
      if (round(candidate) == number) {
        return candidate;
      }
    }
  }

  /** Copies a value. Each array that has only numbers gets this precision. */
  public JsonBuffer convert(JsonValue value, JsonBuffer out) {
    if (!value.isContainer()) {
      return out.add(value);
    }
    boolean isNumeric = value.isArray();
    for (var child = value.first(); child != null && isNumeric; child = value.after(child)) {
      isNumeric = child.isNumeric();
    }
    out.add(value.isArray() ? '[' : '{');
    for (var child = value.first(); child != null; child = value.after(child)) {
      out.separate().addName(child);
      if (!isNumeric) {
        convert(child, out);
      } else if (Double.isFinite(round(child.number()))) {
        out.add(Bytes.of(text(round(child.number()))));
      } else {
        throw new JsonException("value out of range for " + name().replace("FP", "F"));
      }
    }
    return out.add(value.isArray() ? ']' : '}');
  }
}
