package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.TextBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The table {@code struct}: values in the binary forms of C. */
final class StructLibrary {
  private static final int MAX_INTEGER_SIZE = 32;
  private static final int MAX_ALIGNMENT = 8;
  private static final int INTEGER_SIZE = 4;

  private StructLibrary() {}

  static LuaTable table() {
    return new LibraryTable("struct", 3)
        .add("pack", StructLibrary::pack)
        .add("unpack", StructLibrary::unpack)
        .add("size", StructLibrary::size)
        .build();
  }

  /** Reads a format, one option after the other. */
  private static final class Layout {
    private final Arguments in;
    private final LuaString format;
    private int at;
    private boolean isBigEndian;
    private int alignment = 1;
    private int option;
    private long size;

    Layout(Arguments in) {
      this.in = in;
      this.format = in.text(1);
    }

    private int current() {
      return at < format.size() ? format.at(at) : 0;
    }

    boolean next() {
      option = current();
      if (option == 0) {
        return false;
      }
      at++;
      size = switch (option) {
        case 'B', 'b', 'x' -> 1;
        case 'H', 'h' -> 2;
        case 'L', 'l', 'T', 'd' -> 8;
        case 'f' -> 4;
        case 'c' -> number(1);
        case 'i', 'I' -> integerSize();
        default -> 0;
      };
      return true;
    }

    private int number(int otherwise) {
      if (!NumberScanner.isDigit(current())) {
        return otherwise;
      }
      long value = 0;
      while (NumberScanner.isDigit(current())) {
        value = value * 10 + current() - '0';
        if (value > Integer.MAX_VALUE) {
          throw in.error("integral size overflow");
        }
        at++;
      }
      return (int) value;
    }

    private int integerSize() {
      int given = number(INTEGER_SIZE);
      if (given > MAX_INTEGER_SIZE) {
        throw in.error("integral size " + given + " is larger than limit of " + MAX_INTEGER_SIZE);
      }
      return given;
    }

    /** The bytes to skip at {@code position}, so that the value has its alignment. */
    int padding(long position) {
      if (size == 0 || option == 'c') {
        return 0;
      }
      long step = Math.min(size, alignment);
      return (int) (step - (position & step - 1) & step - 1);
    }

    /** An option that changes how the next values are written. */
    void control() {
      switch (option) {
        case ' ' -> {
          // Separates options.
        }
        case '>' -> isBigEndian = true;
        case '<' -> isBigEndian = false;
        case '!' -> {
          int given = number(MAX_ALIGNMENT);
          if (Integer.bitCount(given) != 1) {
            throw in.error("alignment " + given + " is not a power of 2");
          }
          alignment = given;
        }
        default -> throw in.wrong(1, "invalid format option '" + (char) option + "'");
      }
    }
  }

  // ---- writing

  private static Object pack(Arguments in) {
    var layout = new Layout(in);
    var result = new TextBuilder(in.memory());
    int argument = 2;
    while (layout.next()) {
      for (int i = layout.padding(result.size()); i > 0; i--) {
        result.add(0);
      }
      switch (layout.option) {
        case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' ->
          addInteger(result, layout, StringFormat.toUnsigned(in.number(argument++)), (int) layout.size);
        case 'x' -> result.add(0);
        case 'f' -> addInteger(result, layout, Float.floatToRawIntBits((float) in.number(argument++)), 4);
        case 'd' -> addInteger(result, layout, Double.doubleToRawLongBits(in.number(argument++)), 8);
        case 'c', 's' -> {
          var text = in.text(argument++);
          int size = layout.size == 0 ? text.size() : (int) layout.size;
          in.refuseIf(text.size() < size, argument, "string too short");
          result.add(text.array(), 0, size);
          if (layout.option == 's') {
            result.add(0);
          }
        }
        default -> layout.control();
      }
    }
    return result.build();
  }

  private static void addInteger(TextBuilder result, Layout layout, long bits, int size) {
    for (int i = 0; i < size; i++) {
      int place = layout.isBigEndian ? size - 1 - i : i;
      result.add(place < Long.BYTES ? (int) (bits >>> 8 * place) : 0);
    }
  }

  // ---- reading

  private static Object unpack(Arguments in) {
    var layout = new Layout(in);
    var data = in.text(2);
    long position = in.integer(3, 1) - 1;
    in.refuseIf(position == -1, 3, "offset must be 1 or greater");
    var values = new ArrayList<Object>();
    while (layout.next()) {
      position += layout.padding(position);
      checkSize(in, data, position, layout.size);
      int at = (int) position;
      switch (layout.option) {
        case 'b', 'h', 'l', 'i' -> values.add(signed(readInteger(data, layout, at), (int) layout.size));
        case 'B', 'H', 'L', 'T', 'I' -> values.add(IntegerText.toDouble(readInteger(data, layout, at)));
        case 'x' -> {
          // One byte to skip.
        }
        case 'f' -> values.add((double) Float.intBitsToFloat((int) readInteger(data, layout, at)));
        case 'd' -> values.add(Double.longBitsToDouble(readInteger(data, layout, at)));
        case 'c' -> {
          if (layout.size == 0) {
            layout.size = previousSize(in, values);
            checkSize(in, data, position, layout.size);
          }
          values.add(in.string(Arrays.copyOfRange(data.array(), at, at + (int) layout.size)));
        }
        case 's' -> {
          int end = at;
          while (end < data.size() && data.at(end) != 0) {
            end++;
          }
          if (end == data.size()) {
            throw in.error("unfinished string in data");
          }
          layout.size = end - at + 1L;
          values.add(in.string(Arrays.copyOfRange(data.array(), at, end)));
        }
        default -> layout.control();
      }
      position += layout.size;
      if (values.size() + in.size() > BaseLibrary.MAX_VALUES) {
        throw in.error("stack overflow (too many results)");
      }
    }
    values.add((double) (position + 1));
    return values.toArray();
  }

  private static void checkSize(Arguments in, LuaString data, long position, long size) {
    if (size < 0 || size > data.size() || position < 0 || position > data.size() - size) {
      throw in.wrong(2, "data string too short");
    }
  }

  /** {@code c0}: the value before is the size, and no result. */
  private static long previousSize(Arguments in, List<Object> values) {
    Double size = values.isEmpty() ? null : Operators.toNumber(values.getLast());
    if (size == null) {
      throw in.error("format 'c0' needs a previous size");
    }
    values.removeLast();
    return Arguments.toInteger(size);
  }

  private static long readInteger(LuaString data, Layout layout, int at) {
    long bits = 0;
    int size = (int) layout.size;
    for (int i = 0; i < size; i++) {
      bits = bits << 8 | data.at(layout.isBigEndian ? at + i : at + size - 1 - i);
    }
    return bits;
  }

  private static double signed(long bits, int size) {
    int unused = Math.max(Long.SIZE - 8 * size, 0);
    return bits << unused >> unused;
  }

  private static Object size(Arguments in) {
    var layout = new Layout(in);
    long position = 0;
    while (layout.next()) {
      position += layout.padding(position);
      in.refuseIf(layout.option == 's', 1, "option 's' has no fixed size");
      in.refuseIf(layout.option == 'c' && layout.size == 0, 1, "option 'c0' has no fixed size");
      if (!CharClass.isLetter(layout.option) && !NumberScanner.isDigit(layout.option)) {
        layout.control();
      }
      position += layout.size;
    }
    return (double) position;
  }
}
