package dev.torc.script.value;

/** A value that equals only itself: a table, a function or a coroutine. Its address is the same in each run. */
public abstract class Identified extends Tracked {
  private static final long FIRST_ADDRESS = 0x7f50_0000_0000L;
  private static final long FIRST_SHARED_ADDRESS = 0x7f40_0000_0000L;
  private static final int ALIGNMENT = 32;

  private final long address;

  protected Identified(Memory memory) {
    this.address = FIRST_ADDRESS + (long) memory.nextSerial() * ALIGNMENT;
  }

  /** A value of a library. */
  protected Identified(String name) {
    super(true);
    this.address = FIRST_SHARED_ADDRESS + (name.hashCode() & 0xffff_ffffL) * ALIGNMENT;
  }

  /** As {@code tostring} shows it. */
  public final String address() {
    return "0x" + Long.toHexString(address);
  }

  final int addressHash() {
    return (int) address;
  }
}
