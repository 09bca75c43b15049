package dev.torc.script.code;

/**
 * The fields of an instruction: 6 bits for its {@link Opcode}, 8 for A, 9 for C and 9 for B. Bx is B and C together,
 * and sBx is Bx with a sign.
 */
public final class Instruction {
  /** Marks B or C as the index of a constant. */
  public static final int CONSTANT = 1 << 8;
  static final int MAX_BX = (1 << 18) - 1;
  static final int MAX_SBX = MAX_BX >> 1;
  static final int MAX_C = (1 << 9) - 1;
  /** A register that no instruction uses. */
  static final int NO_REGISTER = (1 << 8) - 1;

  private static final int A_SHIFT = 6;
  private static final int C_SHIFT = 14;
  private static final int B_SHIFT = 23;

  private Instruction() {}

  static int of(int opcode, int a, int b, int c) {
    return opcode | a << A_SHIFT | b << B_SHIFT | c << C_SHIFT;
  }

  static int withBx(int opcode, int a, int bx) {
    return opcode | a << A_SHIFT | bx << C_SHIFT;
  }

  public static int opcode(int instruction) {
    return instruction & 0x3f;
  }

  public static int a(int instruction) {
    return instruction >>> A_SHIFT & 0xff;
  }

  public static int b(int instruction) {
    return instruction >>> B_SHIFT;
  }

  public static int c(int instruction) {
    return instruction >>> C_SHIFT & 0x1ff;
  }

  public static int bx(int instruction) {
    return instruction >>> C_SHIFT;
  }

  public static int sbx(int instruction) {
    return (instruction >>> C_SHIFT) - MAX_SBX;
  }

  static int setOpcode(int instruction, int opcode) {
    return instruction & ~0x3f | opcode;
  }

  static int setA(int instruction, int a) {
    return instruction & ~(0xff << A_SHIFT) | a << A_SHIFT;
  }

  static int setB(int instruction, int b) {
    return instruction & ~(0x1ff << B_SHIFT) | b << B_SHIFT;
  }

  static int setC(int instruction, int c) {
    return instruction & ~(0x1ff << C_SHIFT) | c << C_SHIFT;
  }

  static int setSbx(int instruction, int offset) {
    return instruction & ~(MAX_BX << C_SHIFT) | offset + MAX_SBX << C_SHIFT;
  }

  /** Rounds a size up to three bits and an exponent, so that it fits into a field. */
  static int encodeSize(int size) {
    int exponent = 0;
    int rest = size;
    while (rest >= 16) {
      rest = rest + 1 >> 1;
      exponent++;
    }
    return rest < 8 ? rest : exponent + 1 << 3 | rest - 8;
  }

  public static int decodeSize(int field) {
    int exponent = field >> 3 & 31;
    return exponent == 0 ? field : (field & 7) + 8 << exponent - 1;
  }
}
