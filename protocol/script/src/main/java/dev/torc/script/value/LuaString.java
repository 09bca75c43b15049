package dev.torc.script.value;

import dev.torc.protocol.Bytes;
import dev.torc.script.host.RunStopped;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable string of bytes. In Java texts, such as error messages, each char stands for one byte. So no byte is
 * lost.
 */
public final class LuaString extends Tracked implements Comparable<LuaString> {
  public static final LuaString EMPTY = constant("");

  private static final int OVERHEAD = 48;

  private final byte[] bytes;
  private int hash;

  private LuaString(byte[] bytes) {
    this.bytes = bytes;
  }

  /** A string that belongs to a run. The array is not copied. */
  public static LuaString of(byte[] bytes, Memory memory) {
    memory.charge(OVERHEAD + bytes.length);
    return new LuaString(bytes);
  }

  /** Space for the bytes of a new string. Their memory is charged before they exist. */
  public static byte[] allocate(long size, Memory memory) {
    memory.charge(OVERHEAD + size);
    return new byte[(int) size];
  }

  /** @param bytes from {@link #allocate}, or charged as a part of compiled code */
  public static LuaString ofAllocated(byte[] bytes) {
    return new LuaString(bytes);
  }

  /** A string of a compiled script or of a library, which belongs to no run. */
  public static LuaString constant(byte[] bytes) {
    var string = new LuaString(bytes);
    string.share();
    return string;
  }

  public static LuaString constant(String text) {
    return constant(bytes(text));
  }

  /** One byte for each char. */
  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  public int size() {
    return bytes.length;
  }

  public int at(int index) {
    return bytes[index] & 0xff;
  }

  /** The underlying array, for reading only. */
  public byte[] array() {
    return bytes;
  }

  public Bytes toBytes() {
    return Bytes.of(bytes);
  }

  /** One char for each byte. */
  public String text() {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /**
   * This string, for use in a message.
   *
   * @throws RunStopped if the copies of the text would not fit into the memory of the run
   */
  public LuaString forMessage(Memory memory) {
    memory.checkMessage(bytes.length);
    return this;
  }

  /** The part before the first zero byte, where C would see the end of the string. */
  public String cText() {
    int end = 0;
    while (end < bytes.length && bytes[end] != 0) {
      end++;
    }
    return new String(bytes, 0, end, StandardCharsets.ISO_8859_1);
  }

  @Override
  protected long footprint() {
    return OVERHEAD + (long) bytes.length;
  }

  @Override
  public int compareTo(LuaString other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || other instanceof LuaString that && hashCode() == that.hashCode() && Arrays.equals(bytes, that.bytes);
  }

  /** The hash of Redis's Lua. The order of a table's keys depends on it. */
  @Override
  public int hashCode() {
    int value = hash;
    if (value == 0) {
      value = bytes.length;
      for (int i = bytes.length - 1; i >= 0; i--) {
        value ^= (value << 5) + (value >>> 2) + (bytes[i] & 0xff);
      }
      // A hash of 0 would be computed at each use. The highest bit changes no place in a table.
      value = value == 0 ? Integer.MIN_VALUE : value;
      hash = value;
    }
    return value;
  }

  @Override
  public String toString() {
    return text();
  }
}
