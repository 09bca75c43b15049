package dev.torc.protocol.command.option;

/**
 * A field of BITFIELD or SETBIT: an integer of 1 to 64 bits that begins at any bit of a value.
 *
 * @param isSigned whether the integer is in two's complement; an unsigned one has at most 63 bits
 * @param bits its width
 * @param offset its first bit
 */
public record BitField(boolean isSigned, int bits, long offset) {

  /** How a number is handled that does not fit in the field. */
  public enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  /** One part of a command: its kind, its field and its number. */
  public record Step(Kind kind, BitField field, long number, Overflow overflow) {
    public boolean writes() {
      return kind != Kind.GET;
    }
  }

  /** GET returns the field, SET its old value, INCREMENT the sum. */
  public enum Kind {
    GET,
    SET,
    INCREMENT
  }

  public BitField {
    if (bits < 1 || bits > (isSigned ? 64 : 63) || offset < 0) {
      throw new IllegalArgumentException("a field of " + bits + " bits at " + offset);
    }
  }
}
