package dev.torc.script.machine;

import dev.torc.script.code.Arithmetic;
import dev.torc.script.code.Opcode;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NumberScanner;
import dev.torc.script.value.NumberText;

/** What the operators do to values other than two numbers: conversions, metatables, and errors. */
public final class Operators {
  private static final int MAX_CHAIN = 100;
  private static final int LONG_STRING = 1 << 12;

  private final Machine machine;
  private final LuaTable ofStrings;

  /** @param ofStrings the metatable of all strings */
  Operators(Machine machine, LuaTable ofStrings) {
    this.machine = machine;
    this.ofStrings = ofStrings;
  }

  // ---- conversions

  public static boolean isTrue(Object value) {
    return value != null && value != Boolean.FALSE;
  }

  /** The number, also from a string, or null. */
  public static Double toNumber(Object value) {
    return value instanceof Double number ? number : value instanceof LuaString text ? NumberScanner.parse(text) : null;
  }

  /** The string, also from a number, or null. */
  public LuaString toText(Object value) {
    return value instanceof LuaString text
        ? text
        : value instanceof Double number
            ? LuaString.of(LuaString.bytes(NumberText.of(number)), machine.memory())
            : null;
  }

  public static String typeName(Object value) {
    return switch (value) {
      case null -> "nil";
      case Boolean truth -> "boolean";
      case Double number -> "number";
      case LuaString text -> "string";
      case LuaTable table -> "table";
      case LuaFunction function -> "function";
      case Coroutine coroutine -> "thread";
      default -> "userdata";
    };
  }

  public LuaTable metatable(Object value) {
    return value instanceof LuaTable table ? table.metatable() : value instanceof LuaString ? ofStrings : null;
  }

  /** The field of the value's metatable, or null. */
  public Object handler(Object value, LuaString event) {
    var metatable = metatable(value);
    return metatable == null ? null : metatable.get(event);
  }

  // ---- fields

  /** {@code container[key]}. */
  public Object index(Object container, Object key) {
    Object at = container;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler;
      if (at instanceof LuaTable table) {
        Object value = table.get(key);
        if (value != null || table.metatable() == null) {
          return value;
        }
        handler = table.metatable().get(Event.INDEX);
        if (handler == null) {
          return null;
        }
      } else {
        handler = handler(at, Event.INDEX);
        if (handler == null) {
          throw machine.faults().ofType("index", at, i == 0 ? machine.faults().indexedRegister() : Faults.NO_REGISTER);
        }
      }
      if (handler instanceof LuaFunction) {
        return callAtEndOfChain(container, handler, at, key);
      }
      at = handler;
    }
    throw machine.faults().of("loop in gettable");
  }

  /** {@code container[key] = value}. */
  public void store(Object container, Object key, Object value) {
    Object at = container;
    for (int i = 0; i < MAX_CHAIN; i++) {
      Object handler;
      if (at instanceof LuaTable table) {
        handler = storeOrHandler(table, key, value);
        if (handler == null) {
          return;
        }
      } else {
        handler = handler(at, Event.NEW_INDEX);
        if (handler == null) {
          throw machine.faults().ofType("index", at, i == 0 ? machine.faults().indexedRegister() : Faults.NO_REGISTER);
        }
      }
      if (handler instanceof LuaFunction) {
        callAtEndOfChain(container, handler, at, key, value);
        return;
      }
      at = handler;
    }
    throw machine.faults().of("loop in settable");
  }

  /** The handler gets the last table of a chain of metatables, while Java's stack still holds the first one. */
  private Object callAtEndOfChain(Object container, Object handler, Object... arguments) {
    machine.keep(container);
    Object result = machine.callForOne(handler, arguments);
    machine.dropKept();
    return result;
  }

  private Object storeOrHandler(LuaTable table, Object key, Object value) {
    var metatable = table.metatable();
    if (metatable != null && !table.isReadOnly() && table.get(key) == null) {
      Object handler = metatable.get(Event.NEW_INDEX);
      if (handler != null) {
        storeRaw(table, key, null); // As in C: the key takes its place in the table.
        return handler;
      }
    }
    storeRaw(table, key, value);
    return null;
  }

  /** Without metatables. */
  public void storeRaw(LuaTable table, Object key, Object value) {
    if (table.isReadOnly()) {
      throw machine.faults().of("Attempt to modify a readonly table");
    }
    if (key == null) {
      throw machine.faults().of("table index is nil");
    }
    if (key instanceof Double number && Double.isNaN(number)) {
      throw machine.faults().of("table index is NaN");
    }
    table.put(key, value);
  }

  // ---- arithmetic

  /** @param opcode from {@link Opcode#ADD} to {@link Opcode#NEGATE}, which has its operand twice */
  Object arithmetic(int opcode, Object left, Object right) {
    machine.spendOnOperand(left);
    machine.spendOnOperand(right);
    var a = toNumber(left);
    var b = toNumber(right);
    if (a != null && b != null) {
      return opcode == Opcode.NEGATE ? (Double) (-a) : (Double) Arithmetic.apply(opcode, a, b);
    }
    var event = Event.ofArithmetic(opcode);
    Object handler = handler(left, event);
    if (handler == null) {
      handler = handler(right, event);
    }
    if (handler != null) {
      return machine.callForOne(handler, left, right);
    }
    throw a == null
        ? machine.faults().ofType("perform arithmetic on", left, machine.faults().operandB())
        : machine.faults().ofType("perform arithmetic on", right, machine.faults().operandC());
  }

  Object length(Object value) {
    if (value instanceof LuaTable table) {
      return (double) table.length();
    }
    if (value instanceof LuaString text) {
      return (double) text.size();
    }
    Object handler = handler(value, Event.LENGTH);
    if (handler == null) {
      throw machine.faults().ofType("get length of", value, machine.faults().operandB());
    }
    return machine.callForOne(handler, value, null);
  }

  private static boolean isText(Object value) {
    return value instanceof LuaString || value instanceof Double;
  }

  /** Joins the values in the registers from {@code first} to {@code last}, from right to left. */
  Object concat(Object[] registers, int first, int last) {
    Object result = registers[last];
    int right = last;
    while (right > first) {
      Object left = registers[right - 1];
      if (isText(left) && isText(result)) {
        int from = right - 1;
        while (from > first && isText(registers[from - 1])) {
          from--;
        }
        result = join(registers, from, right, result);
        right = from;
      } else {
        Object handler = handler(left, Event.CONCAT);
        if (handler == null) {
          handler = handler(result, Event.CONCAT);
        }
        if (handler == null) {
          throw isText(left)
              ? machine.faults().ofType("concatenate", result, right)
              : machine.faults().ofType("concatenate", left, right - 1);
        }
        result = machine.callForOne(handler, left, result);
        right--;
      }
    }
    return result;
  }

  private LuaString join(Object[] registers, int from, int to, Object last) {
    long size = 0;
    var parts = new byte[to - from + 1][];
    for (int i = 0; i < parts.length; i++) {
      Object part = from + i < to ? registers[from + i] : last;
      parts[i] = part instanceof LuaString text ? text.array() : LuaString.bytes(NumberText.of((Double) part));
      size += parts[i].length;
    }
    machine.spendOnBytes(size);
    byte[] joined = LuaString.allocate(size, machine.memory());
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, joined, at, part.length);
      at += part.length;
    }
    return LuaString.ofAllocated(joined);
  }

  // ---- comparisons

  /** {@code ==}, without metatables. */
  public static boolean isSame(Object a, Object b) {
    if (a == b) {
      return !(a instanceof Double number) || !Double.isNaN(number);
    }
    if (a instanceof Double x) {
      return b instanceof Double y && (double) x == y;
    }
    return a != null && a.equals(b);
  }

  boolean isEqual(Object a, Object b) {
    if (a instanceof LuaTable left && b instanceof LuaTable right && left != right) {
      Object handler = sharedHandler(left.metatable(), right.metatable());
      return handler != null && isTrue(machine.callForOne(handler, a, b));
    }
    if (a instanceof LuaString text && text.size() > LONG_STRING) {
      machine.spendOnBytes(text.size());
    }
    return isSame(a, b);
  }

  private static Object sharedHandler(LuaTable left, LuaTable right) {
    Object handler = left == null ? null : left.get(Event.EQUAL);
    if (handler == null || left == right) {
      return handler;
    }
    Object other = right == null ? null : right.get(Event.EQUAL);
    return other != null && isSame(handler, other) ? handler : null;
  }

  public boolean isLess(Object a, Object b) {
    if (a instanceof Double x && b instanceof Double y) {
      return x < y;
    }
    if (a instanceof LuaString x && b instanceof LuaString y) {
      machine.spendOnBytes(Math.min(x.size(), y.size()));
      return x.compareTo(y) < 0;
    }
    var result = ordered(a, b, Event.LESS);
    if (result == null) {
      throw orderFault(a, b);
    }
    return result;
  }

  boolean isLessOrEqual(Object a, Object b) {
    if (a instanceof Double x && b instanceof Double y) {
      return x <= y;
    }
    if (a instanceof LuaString x && b instanceof LuaString y) {
      machine.spendOnBytes(Math.min(x.size(), y.size()));
      return x.compareTo(y) <= 0;
    }
    var result = ordered(a, b, Event.LESS_OR_EQUAL);
    if (result != null) {
      return result;
    }
    result = ordered(b, a, Event.LESS);
    if (result == null) {
      throw orderFault(a, b);
    }
    return !result;
  }

  /** The answer of the metatables, or null if they have none. Both values must have the same handler. */
  private Boolean ordered(Object a, Object b, LuaString event) {
    Object handler = typeName(a).equals(typeName(b)) ? handler(a, event) : null;
    if (handler == null || !isSame(handler, handler(b, event))) {
      return null;
    }
    return isTrue(machine.callForOne(handler, a, b));
  }

  private LuaError orderFault(Object a, Object b) {
    var left = typeName(a);
    var right = typeName(b);
    // C compares only the third letter.
    return machine.faults().of(left.charAt(2) == right.charAt(2)
        ? "attempt to compare two " + left + " values"
        : "attempt to compare " + left + " with " + right);
  }
}
