package dev.torc.script.machine;

import dev.torc.script.code.Instruction;
import dev.torc.script.code.Opcode;
import dev.torc.script.code.VariableNames;
import dev.torc.script.value.LuaFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.Memory;

/**
 * The arguments of a library function, counted from 1, and what the function can do. The methods that return a Java
 * type raise Lua's error if the argument has another type. Numbers and strings are converted to each other.
 */
public final class Arguments {
  private static final double TWO_TO_THE_63 = 0x1p63;

  private final Machine machine;
  private final Frame caller;
  private final Object[] values;
  private final int from;
  private final int size;

  Arguments(Machine machine, Frame caller, Object[] values, int from, int size) {
    this.machine = machine;
    this.caller = caller;
    this.values = values;
    this.from = from;
    this.size = size;
  }

  /** The call of the script that called the function, or null if a library did. */
  Frame caller() {
    return caller;
  }

  public Machine machine() {
    return machine;
  }

  public Memory memory() {
    return machine.memory();
  }

  /** No value that this function has made so far is needed any more, except a {@code TextBuilder}. */
  public void forgetGarbage() {
    memory().beginBuilding();
  }

  public int size() {
    return size;
  }

  /** The argument, or null. */
  public Object at(int number) {
    return number <= size ? values[from + number - 1] : null;
  }

  /** A copy of the arguments from {@code number} on. */
  public Object[] from(int number) {
    var copy = new Object[Math.max(size - number + 1, 0)];
    System.arraycopy(values, from + number - 1, copy, 0, copy.length);
    return copy;
  }

  // ---- arguments with a type

  /** Any value, also nil. */
  public Object value(int number) {
    if (number > size) {
      throw wrong(number, "value expected");
    }
    return at(number);
  }

  public LuaString text(int number) {
    Object value = at(number);
    if (value instanceof LuaString text) {
      return text;
    }
    var text = machine.operators().toText(value);
    if (text == null) {
      throw wrongType(number, "string");
    }
    return text;
  }

  public LuaString text(int number, LuaString otherwise) {
    return at(number) == null ? otherwise : text(number);
  }

  public double number(int number) {
    if (at(number) instanceof Double value) {
      return value;
    }
    machine.spendOnOperand(at(number));
    var value = Operators.toNumber(at(number));
    if (value == null) {
      throw wrongType(number, "number");
    }
    return value;
  }

  public long integer(int number) {
    return toInteger(number(number));
  }

  public long integer(int number, long otherwise) {
    return at(number) == null ? otherwise : integer(number);
  }

  /** The lower 32 bits of an integer. */
  public int int32(int number) {
    return (int) integer(number);
  }

  public int int32(int number, int otherwise) {
    return at(number) == null ? otherwise : int32(number);
  }

  /** As C converts a number on a 64-bit machine. */
  public static long toInteger(double number) {
    return number >= -TWO_TO_THE_63 && number < TWO_TO_THE_63 ? (long) number : Long.MIN_VALUE;
  }

  public LuaTable table(int number) {
    if (at(number) instanceof LuaTable table) {
      return table;
    }
    throw wrongType(number, "table");
  }

  public LuaFunction function(int number) {
    if (at(number) instanceof LuaFunction function) {
      return function;
    }
    throw wrongType(number, "function");
  }

  // ---- errors

  /** An error with the place of the call. */
  public LuaError error(String message) {
    return error(message, 1);
  }

  /** @param level 1 for the place of the call, 2 for the place that called that function, and so on */
  public LuaError error(String message, int level) {
    return machine.faults().withoutPosition(machine.faults().where(level) + message);
  }

  /** An error without a place. C raises such ones where a library uses an operator of the language. */
  public LuaError fault(String message) {
    return machine.faults().withoutPosition(message);
  }

  /** Raises {@link #wrong} if the condition holds. Lua's own libraries have {@code luaL_argcheck} for that. */
  public void refuseIf(boolean isWrong, int number, String reason) {
    if (isWrong) {
      throw wrong(number, reason);
    }
  }

  /** {@code bad argument #1 to 'rep' (...)}. */
  public LuaError wrong(int number, String reason) {
    var named = calledName();
    int shown = number;
    if (named != null && named.kind().equals("method")) {
      shown--;
      if (shown == 0) {
        return error("calling '" + named.name() + "' on bad self (" + reason + ")");
      }
    }
    return error("bad argument #" + shown + " to '" + (named == null ? "?" : named.name()) + "' (" + reason + ")");
  }

  public LuaError wrongType(int number, String expected) {
    var found = number > size ? "no value" : Operators.typeName(at(number));
    return wrong(number, expected + " expected, got " + found);
  }

  private VariableNames.Named calledName() {
    if (caller == null) {
      return null;
    }
    int instruction = caller.prototype.code()[caller.at - 1];
    return switch (Instruction.opcode(instruction)) {
      case Opcode.CALL, Opcode.TAIL_CALL, Opcode.FOR_EACH ->
        VariableNames.of(caller.prototype, caller.at - 1, Instruction.a(instruction));
      default -> null;
    };
  }

  // ---- results

  public LuaString string(byte[] bytes) {
    return LuaString.of(bytes, memory());
  }

  /** One byte for each char. */
  public LuaString string(String text) {
    return string(LuaString.bytes(text));
  }

  /** Whether the call is a statement of the script, which drops the results. */
  public boolean isStatement() {
    if (caller == null) {
      return false;
    }
    int instruction = caller.prototype.code()[caller.at - 1];
    return Instruction.opcode(instruction) == Opcode.CALL && Instruction.c(instruction) == 1;
  }

  public static Object[] results(Object... values) {
    return values;
  }
}
