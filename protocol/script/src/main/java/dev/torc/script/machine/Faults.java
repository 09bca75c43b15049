package dev.torc.script.machine;

import dev.torc.script.code.Instruction;
import dev.torc.script.code.Opcode;
import dev.torc.script.code.VariableNames;
import dev.torc.script.value.LuaString;

/**
 * Makes errors with the texts of Lua. They name the line and the variable of the script, as far as C would find them.
 */
final class Faults {
  static final int NO_REGISTER = -1;
  /** The text of an error needs a search in the whole code of a function, and the name of its source. */
  private static final int ERROR_STEPS = 250;

  private final Machine machine;

  Faults(Machine machine) {
    this.machine = machine;
  }

  /** Whether an instruction of the script runs, not a library function. */
  private boolean isInScript() {
    return machine.running() == null && machine.frame() != null;
  }

  /** An error of an operator. It names the line, unless a library function runs. */
  LuaError of(String message) {
    return withoutPosition(isInScript() ? machine.frame().position() + ": " + message : message);
  }

  /** An error without a position. */
  LuaError withoutPosition(String message) {
    machine.spend(ERROR_STEPS);
    return new LuaError(LuaString.of(LuaString.bytes(message), machine.memory()));
  }

  /** @param register that of the value, or {@link #NO_REGISTER} */
  LuaError ofType(String action, Object value, int register) {
    var type = Operators.typeName(value);
    var frame = machine.frame();
    var named = isInScript() ? VariableNames.of(frame.prototype, frame.at - 1, register) : null;
    return of("attempt to " + action + " " + (named == null
        ? "a " + type + " value"
        : named.kind() + " '" + named.name() + "' (a " + type + " value)"));
  }

  private int instruction() {
    var frame = machine.frame();
    return isInScript() ? frame.prototype.code()[frame.at - 1] : Opcode.RETURN;
  }

  int operandB() {
    int instruction = instruction();
    return Instruction.opcode(instruction) == Opcode.RETURN ? NO_REGISTER : Instruction.b(instruction);
  }

  int operandC() {
    int instruction = instruction();
    return Instruction.opcode(instruction) == Opcode.RETURN ? NO_REGISTER : Instruction.c(instruction);
  }

  /** The register of the value whose field the current instruction uses. */
  int indexedRegister() {
    int instruction = instruction();
    return switch (Instruction.opcode(instruction)) {
      case Opcode.GET_FIELD, Opcode.SELF -> Instruction.b(instruction);
      case Opcode.SET_FIELD -> Instruction.a(instruction);
      default -> NO_REGISTER;
    };
  }

  /** {@code user_script:3: }, or nothing if there is no such position. Level 1 has called the running function. */
  String where(int level) {
    int left = level - (machine.running().caller() == null ? 2 : 1);
    if (left < 0) {
      return "";
    }
    for (var call = machine.frame(); call != null; call = call.caller) {
      if (left == 0) {
        return call.position() + ": ";
      }
      left -= 1 + call.lostCalls + (call.isEntry && call.isFromLibrary ? 1 : 0);
      if (left < 0) {
        return "";
      }
    }
    return "";
  }
}
