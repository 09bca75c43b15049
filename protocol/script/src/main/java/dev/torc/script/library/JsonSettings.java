package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import java.util.List;
import java.util.function.IntConsumer;

/** What the functions {@code cjson.encode_...} and {@code cjson.decode_...} set. */
final class JsonSettings {
  static final int OFF = 0;
  static final int ON = 1;
  static final int NULL = 2;

  private static final List<String> SWITCH = List.of("off", "on");
  private static final List<String> SWITCH_OR_NULL = List.of("off", "on", "null");
  private static final int MAX_PRECISION = 14;

  boolean convertsSparse;
  int sparseRatio = 2;
  int safeSize = 10;
  int encodingDepth = 1000;
  int decodingDepth = 1000;
  int precision = MAX_PRECISION;
  int encodesInvalidNumbers = OFF;
  boolean decodesInvalidNumbers = true;
  private boolean keepsBuffer = true;

  private static void checkCount(Arguments in, int most) {
    in.refuseIf(in.size() > most, most + 1, "found too many arguments");
  }

  private static double number(Arguments in, int argument, int current, int least, int most, IntConsumer setting) {
    if (in.at(argument) == null) {
      return current;
    }
    int value = in.int32(argument);
    if (value < least || value > most) {
      throw in.wrong(1, "expected integer between " + least + " and " + most);
    }
    setting.accept(value);
    return value;
  }

  private static int option(Arguments in, int current, List<String> options) {
    Object value = in.at(1);
    if (value == null) {
      return current;
    }
    if (value instanceof Boolean truth) {
      return truth ? ON : OFF;
    }
    var word = in.text(1).forMessage(in.memory()).cText();
    int index = options.indexOf(word);
    if (index < 0) {
      throw in.wrong(1, "invalid option '" + word + "'");
    }
    return index;
  }

  private static boolean isOn(Arguments in, boolean current) {
    return option(in, current ? ON : OFF, SWITCH) == ON;
  }

  Object sparseArrays(Arguments in) {
    checkCount(in, 3);
    convertsSparse = isOn(in, convertsSparse);
    double ratio = number(in, 2, sparseRatio, 0, Integer.MAX_VALUE, value -> sparseRatio = value);
    double safe = number(in, 3, safeSize, 0, Integer.MAX_VALUE, value -> safeSize = value);
    return Arguments.results(convertsSparse, ratio, safe);
  }

  Object encodingDepth(Arguments in) {
    checkCount(in, 1);
    return number(in, 1, encodingDepth, 1, Integer.MAX_VALUE, value -> encodingDepth = value);
  }

  Object decodingDepth(Arguments in) {
    checkCount(in, 1);
    return number(in, 1, decodingDepth, 1, Integer.MAX_VALUE, value -> decodingDepth = value);
  }

  Object precision(Arguments in) {
    checkCount(in, 1);
    return number(in, 1, precision, 1, MAX_PRECISION, value -> precision = value);
  }

  /** Has no effect: the buffer is an idea of the C implementation. */
  Object keepBuffer(Arguments in) {
    checkCount(in, 1);
    keepsBuffer = isOn(in, keepsBuffer);
    return keepsBuffer;
  }

  Object encodeInvalidNumbers(Arguments in) {
    checkCount(in, 1);
    encodesInvalidNumbers = option(in, encodesInvalidNumbers, SWITCH_OR_NULL);
    return encodesInvalidNumbers == NULL ? in.string("null") : (Object) (encodesInvalidNumbers == ON);
  }

  Object decodeInvalidNumbers(Arguments in) {
    checkCount(in, 1);
    decodesInvalidNumbers = isOn(in, decodesInvalidNumbers);
    return decodesInvalidNumbers;
  }
}
