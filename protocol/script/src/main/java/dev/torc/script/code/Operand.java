package dev.torc.script.code;

/**
 * An expression that the parser has read, and what is still to be done until its value is in a register. This delay
 * saves instructions: {@code a.b + 1} needs no register for {@code 1}.
 */
final class Operand {
  enum Kind {
    /** No expression. */
    NOTHING,
    NIL,
    TRUE,
    FALSE,
    /** {@code info} is the index of a constant. */
    CONSTANT,
    NUMBER,
    /** {@code info} is the register of a local variable. */
    LOCAL,
    UPVALUE,
    /** {@code info} is the constant of the name. */
    GLOBAL,
    /** {@code info} is the register of the table, {@code key} the register or constant of the key. */
    INDEXED,
    /** A comparison. {@code info} is its jump. */
    JUMP,
    /** {@code info} is an instruction whose target register is not yet chosen. */
    PENDING,
    /** The value is in the register {@code info}. */
    REGISTER,
    /** {@code info} is a call, which may have any number of results. */
    CALL,
    /** {@code info} is the instruction that reads {@code ...}. */
    VARARG
  }

  Kind kind;
  int info;
  int key;
  double number;
  /** The jumps that leave the expression when it is true, and those when it is false, each as the last of a chain. */
  int whenTrue = FunctionBuilder.NO_JUMP;
  int whenFalse = FunctionBuilder.NO_JUMP;

  Operand(Kind kind, int info) {
    this.kind = kind;
    this.info = info;
  }

  static Operand nothing() {
    return new Operand(Kind.NOTHING, 0);
  }

  static Operand of(double number) {
    var operand = new Operand(Kind.NUMBER, 0);
    operand.number = number;
    return operand;
  }

  Operand become(Kind newKind, int newInfo) {
    kind = newKind;
    info = newInfo;
    return this;
  }

  void becomeCopyOf(Operand other) {
    kind = other.kind;
    info = other.info;
    key = other.key;
    number = other.number;
    whenTrue = other.whenTrue;
    whenFalse = other.whenFalse;
  }

  boolean hasJumps() {
    return whenTrue != whenFalse;
  }

  boolean isPlainNumber() {
    return kind == Kind.NUMBER && whenTrue == FunctionBuilder.NO_JUMP && whenFalse == FunctionBuilder.NO_JUMP;
  }

  boolean isOpen() { return kind == Kind.CALL || kind == Kind.VARARG; }
}
