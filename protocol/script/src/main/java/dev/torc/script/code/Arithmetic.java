package dev.torc.script.code;

/** The operators on numbers. */
public final class Arithmetic {
  private static final double EXACT_INTEGERS = 0x1p53;

  private Arithmetic() {}

  /** @param opcode from {@link Opcode#ADD} to {@link Opcode#POWER} */
  public static double apply(int opcode, double left, double right) {
    return switch (opcode) {
      case Opcode.ADD -> left + right;
      case Opcode.SUBTRACT -> left - right;
      case Opcode.MULTIPLY -> left * right;
      case Opcode.DIVIDE -> left / right;
      case Opcode.MODULO -> modulo(left, right);
      default -> power(left, right);
    };
  }

  /** {@link StrictMath} rounds some negative powers wrongly, such as {@code 10^-5}. A division rounds correctly. */
  public static double power(double base, double exponent) {
    if (exponent < 0 && exponent == Math.rint(exponent) && base == Math.rint(base)) {
      double inverse = StrictMath.pow(base, -exponent);
      if (Math.abs(inverse) < EXACT_INTEGERS) {
        return 1 / inverse;
      }
    }
    return StrictMath.pow(base, exponent);
  }

  /** Has the sign of the divisor. */
  public static double modulo(double left, double right) {
    return left - Math.floor(left / right) * right;
  }
}
