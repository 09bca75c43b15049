package dev.torc.script.library;

import dev.torc.script.code.Arithmetic;
import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.NativeFunction;
import dev.torc.script.value.LuaTable;

/** The table {@code math}. {@link StrictMath} gives the same results on each machine. */
final class MathLibrary {
  private static final double DEGREE = Math.PI / 180;
  private static final double HALF = 0.5;

  private MathLibrary() {}

  static LuaTable table() {
    var remainder = new NativeFunction("math.fmod", in -> in.number(1) % in.number(2));
    return new LibraryTable("math", 28)
        .add("abs", in -> Math.abs(in.number(1)))
        .add("acos", in -> StrictMath.acos(in.number(1)))
        .add("asin", in -> StrictMath.asin(in.number(1)))
        .add("atan2", in -> StrictMath.atan2(in.number(1), in.number(2)))
        .add("atan", in -> StrictMath.atan(in.number(1)))
        .add("ceil", in -> Math.ceil(in.number(1)))
        .add("cosh", in -> StrictMath.cosh(in.number(1)))
        .add("cos", in -> StrictMath.cos(in.number(1)))
        .add("deg", in -> in.number(1) / DEGREE)
        .add("exp", in -> StrictMath.exp(in.number(1)))
        .add("floor", in -> Math.floor(in.number(1)))
        .set("fmod", remainder)
        .add("frexp", MathLibrary::mantissaAndExponent)
        .add("ldexp", in -> Math.scalb(in.number(1), in.int32(2)))
        .add("log10", in -> StrictMath.log10(in.number(1)))
        .add("log", in -> StrictMath.log(in.number(1)))
        .add("max", MathLibrary::largest)
        .add("min", MathLibrary::smallest)
        .add("modf", MathLibrary::parts)
        .add("pow", in -> Arithmetic.power(in.number(1), in.number(2)))
        .add("rad", in -> in.number(1) * DEGREE)
        .add("random", MathLibrary::random)
        .add("randomseed", in -> {
          RunState.of(in).random.seed(in.int32(1));
          return Arguments.results();
        })
        .add("sinh", in -> StrictMath.sinh(in.number(1)))
        .add("sin", in -> StrictMath.sin(in.number(1)))
        .add("sqrt", in -> Math.sqrt(in.number(1)))
        .add("tanh", in -> StrictMath.tanh(in.number(1)))
        .add("tan", in -> StrictMath.tan(in.number(1)))
        .set("pi", Math.PI)
        .set("huge", Double.POSITIVE_INFINITY)
        .set("mod", remainder)
        .build();
  }

  /** The number as a mantissa from 0.5 to 1 and a power of two. */
  private static Object mantissaAndExponent(Arguments in) {
    double number = in.number(1);
    if (number == 0 || Double.isNaN(number) || Double.isInfinite(number)) {
      return Arguments.results(number, 0.0);
    }
    int exponent = Math.getExponent(number) + 1;
    double mantissa = Math.scalb(number, -exponent);
    while (Math.abs(mantissa) < HALF) { // The number was too small for a full mantissa.
      mantissa *= 2;
      exponent--;
    }
    return Arguments.results(mantissa, (double) exponent);
  }

  private static Object largest(Arguments in) {
    double result = in.number(1);
    for (int i = 2; i <= in.size(); i++) {
      double number = in.number(i);
      result = number > result ? number : result;
    }
    return result;
  }

  private static Object smallest(Arguments in) {
    double result = in.number(1);
    for (int i = 2; i <= in.size(); i++) {
      double number = in.number(i);
      result = number < result ? number : result;
    }
    return result;
  }

  private static Object parts(Arguments in) {
    double number = in.number(1);
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    double rest = Double.isInfinite(number) ? 0 : number - whole;
    return Arguments.results(whole, Math.copySign(rest, number));
  }

  private static Object random(Arguments in) {
    double number = RunState.of(in).random.next();
    switch (in.size()) {
      case 0 -> {
        return number;
      }
      case 1 -> {
        int high = in.int32(1);
        in.refuseIf(high < 1, 1, "interval is empty");
        return Math.floor(number * high) + 1;
      }
      case 2 -> {
        int low = in.int32(1);
        int high = in.int32(2);
        in.refuseIf(low > high, 2, "interval is empty");
        return Math.floor(number * (high - low + 1)) + low;
      }
      default -> throw in.error("wrong number of arguments");
    }
  }
}
