package dev.torc.script.code;

/**
 * The instructions. {@code R(x)} is a register, {@code K(x)} a constant, and {@code RK(x)} either. Each instruction is
 * an int with the fields of {@link Instruction}.
 */
public final class Opcode {
  /** R(A) := R(B). */
  public static final int MOVE = 0;
  /** R(A) := K(Bx). */
  public static final int LOAD_CONSTANT = 1;
  /** R(A) := B as a boolean; if C, skips the next instruction. */
  public static final int LOAD_BOOLEAN = 2;
  /** R(A) to R(B) := nil. */
  public static final int LOAD_NIL = 3;
  /** R(A) := upvalue B. */
  public static final int GET_UPVALUE = 4;
  /** R(A) := the global K(Bx). */
  public static final int GET_GLOBAL = 5;
  /** R(A) := R(B)[RK(C)]. */
  public static final int GET_FIELD = 6;
  /** The global K(Bx) := R(A). */
  public static final int SET_GLOBAL = 7;
  /** Upvalue B := R(A). */
  public static final int SET_UPVALUE = 8;
  /** R(A)[RK(B)] := RK(C). */
  public static final int SET_FIELD = 9;
  /** R(A) := {}, with room for B and C entries, as {@link Instruction#decodeSize}. */
  public static final int NEW_TABLE = 10;
  /** R(A+1) := R(B); R(A) := R(B)[RK(C)]. */
  public static final int SELF = 11;
  /** R(A) := RK(B) + RK(C). The next five are alike. */
  public static final int ADD = 12;
  public static final int SUBTRACT = 13;
  public static final int MULTIPLY = 14;
  public static final int DIVIDE = 15;
  public static final int MODULO = 16;
  public static final int POWER = 17;
  /** R(A) := -R(B). */
  public static final int NEGATE = 18;
  /** R(A) := not R(B). */
  public static final int NOT = 19;
  /** R(A) := #R(B). */
  public static final int LENGTH = 20;
  /** R(A) := R(B) .. to .. R(C). */
  public static final int CONCAT = 21;
  /** Jumps by sBx. */
  public static final int JUMP = 22;
  /** Unless (RK(B) == RK(C)) is A, skips the next instruction, which is a jump. The next two are alike. */
  public static final int EQUAL = 23;
  public static final int LESS = 24;
  public static final int LESS_OR_EQUAL = 25;
  /** Unless the truth of R(A) is C, skips the next instruction, which is a jump. */
  public static final int TEST = 26;
  /** As {@link #TEST} of R(B). Before the jump, R(A) := R(B). */
  public static final int TEST_SET = 27;
  /** R(A), ... := R(A)(R(A+1), ...), with B-1 arguments and C-1 results. 0 stands for an open number. */
  public static final int CALL = 28;
  /** return R(A)(R(A+1), ...). */
  public static final int TAIL_CALL = 29;
  /** return R(A), ..., with B-1 values. 0 stands for an open number. */
  public static final int RETURN = 30;
  /** R(A) += R(A+2); while it is within R(A+1), R(A+3) := R(A) and jumps by sBx. */
  public static final int FOR_LOOP = 31;
  /** R(A) -= R(A+2); jumps by sBx. */
  public static final int FOR_PREPARE = 32;
  /** R(A+3), ... := R(A)(R(A+1), R(A+2)), with C results. If the first is nil, skips the next instruction. */
  public static final int FOR_EACH = 33;
  /** R(A)[(C-1) * 50 + i] := R(A+i) for 1 to B. If C is 0, the next instruction is C. */
  public static final int SET_LIST = 34;
  /** From here on, closures share the variables in R(A) and above no more with this call. */
  public static final int CLOSE = 35;
  /** R(A) := a closure of the prototype Bx. A MOVE or GET_UPVALUE for each of its upvalues follows. */
  public static final int CLOSURE = 36;
  /** R(A), ... := the first B-1 of the further arguments. 0 stands for all. */
  public static final int VARARG = 37;

  private Opcode() {}

  /** Whether the instruction decides about the jump that follows it. */
  static boolean isTest(int opcode) {
    return opcode >= EQUAL && opcode <= TEST_SET;
  }

  /** Whether R(A) may have another value after the instruction. */
  static boolean setsA(int opcode) {
    return switch (opcode) {
      case SET_GLOBAL, SET_UPVALUE, SET_FIELD, JUMP, EQUAL, LESS, LESS_OR_EQUAL, RETURN, FOR_EACH, SET_LIST, CLOSE ->
        false;
      default -> true;
    };
  }
}
