package dev.torc.script.code;

import dev.torc.script.value.LuaString;

/**
 * Finds out what a script calls a value, for errors such as {@code attempt to index global 'x' (a nil value)}. The name
 * comes from the instruction that put the value into its register.
 */
public final class VariableNames {
  /** @param kind such as {@code local}, {@code global}, {@code field} or {@code method} */
  public record Named(String kind, String name) {}

  private VariableNames() {}

  /**
   * The name of a register's value at an instruction, or null.
   *
   * @param register may be a constant, which has no name
   */
  public static Named of(Prototype function, int at, int register) {
    if (register < 0 || (register & Instruction.CONSTANT) != 0) {
      return null;
    }
    var variable = function.variable(register, at);
    if (variable != null) {
      return new Named("local", variable);
    }
    int code = function.code()[lastChange(function, at, register)];
    return switch (Instruction.opcode(code)) {
      case Opcode.GET_GLOBAL -> new Named("global", constant(function, Instruction.bx(code)));
      case Opcode.MOVE -> Instruction.b(code) < Instruction.a(code)
          ? of(function, at, Instruction.b(code))
          : null;
      case Opcode.GET_FIELD -> new Named("field", key(function, Instruction.c(code)));
      case Opcode.GET_UPVALUE -> new Named("upvalue", function.upvalue(Instruction.b(code)));
      case Opcode.SELF -> new Named("method", key(function, Instruction.c(code)));
      default -> null;
    };
  }

  private static String constant(Prototype function, int index) {
    return function.constants()[index] instanceof LuaString name ? name.cText() : "?";
  }

  private static String key(Prototype function, int operand) {
    return (operand & Instruction.CONSTANT) != 0 ? constant(function, operand & ~Instruction.CONSTANT) : "?";
  }

  /** The last instruction before {@code end} that may have changed the register. Forward jumps are followed. */
  private static int lastChange(Prototype function, int end, int register) {
    int[] code = function.code();
    int last = code.length - 1;
    for (int at = 0; at < end; at++) {
      int instruction = code[at];
      int a = Instruction.a(instruction);
      int opcode = Instruction.opcode(instruction);
      if (Opcode.setsA(opcode) && a == register || changesMore(opcode, instruction, a, register)) {
        last = at;
      }
      switch (opcode) {
        case Opcode.JUMP, Opcode.FOR_LOOP, Opcode.FOR_PREPARE -> {
          int target = at + 1 + Instruction.sbx(instruction);
          if (at < target && target <= end) {
            at = target - 1;
          }
        }
        case Opcode.SET_LIST -> at += Instruction.c(instruction) == 0 ? 1 : 0;
        case Opcode.CLOSURE -> at += function.function(Instruction.bx(instruction)).upvalueCount();
        default -> {
          // The next instruction follows.
        }
      }
    }
    return last;
  }

  private static boolean changesMore(int opcode, int instruction, int a, int register) {
    return switch (opcode) {
      case Opcode.LOAD_NIL -> a <= register && register <= Instruction.b(instruction);
      case Opcode.SELF -> register == a + 1;
      case Opcode.FOR_EACH -> register >= a + 2;
      case Opcode.CALL, Opcode.TAIL_CALL -> register >= a;
      default -> false;
    };
  }
}
