package dev.torc.script.machine;

import dev.torc.script.code.Opcode;
import dev.torc.script.value.LuaString;

/** The keys of a metatable that the language knows. */
final class Event {
  static final LuaString INDEX = LuaString.constant("__index");
  static final LuaString NEW_INDEX = LuaString.constant("__newindex");
  static final LuaString EQUAL = LuaString.constant("__eq");
  static final LuaString LESS = LuaString.constant("__lt");
  static final LuaString LESS_OR_EQUAL = LuaString.constant("__le");
  static final LuaString LENGTH = LuaString.constant("__len");
  static final LuaString CONCAT = LuaString.constant("__concat");
  static final LuaString CALL = LuaString.constant("__call");

  private static final LuaString ADD = LuaString.constant("__add");
  private static final LuaString SUBTRACT = LuaString.constant("__sub");
  private static final LuaString MULTIPLY = LuaString.constant("__mul");
  private static final LuaString DIVIDE = LuaString.constant("__div");
  private static final LuaString MODULO = LuaString.constant("__mod");
  private static final LuaString POWER = LuaString.constant("__pow");
  private static final LuaString NEGATE = LuaString.constant("__unm");

  private Event() {}

  static LuaString ofArithmetic(int opcode) {
    return switch (opcode) {
      case Opcode.ADD -> ADD;
      case Opcode.SUBTRACT -> SUBTRACT;
      case Opcode.MULTIPLY -> MULTIPLY;
      case Opcode.DIVIDE -> DIVIDE;
      case Opcode.MODULO -> MODULO;
      case Opcode.POWER -> POWER;
      default -> NEGATE;
    };
  }
}
