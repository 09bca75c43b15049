package dev.torc.script.value;

import java.util.Arrays;

/** Builds a string from parts. Its buffer counts as memory of the run from the start. */
public final class TextBuilder {
  private static final int FIRST_CAPACITY = 64;

  private final Memory memory;
  private byte[] buffer = {};
  private int size;

  public TextBuilder(Memory memory) {
    this.memory = memory;
  }

  private void reserve(int more) {
    long needed = (long) size + more;
    if (needed > buffer.length) {
      long capacity = Math.max(FIRST_CAPACITY, Math.max(needed, 2L * buffer.length));
      memory.hold(capacity - buffer.length);
      buffer = Arrays.copyOf(buffer, (int) capacity);
    }
  }

  public TextBuilder add(int octet) {
    reserve(1);
    buffer[size++] = (byte) octet;
    return this;
  }

  public TextBuilder add(byte[] source, int from, int to) {
    reserve(to - from);
    System.arraycopy(source, from, buffer, size, to - from);
    size += to - from;
    return this;
  }

  public TextBuilder add(LuaString string) {
    return add(string.array(), 0, string.size());
  }

  /** One byte for each char. */
  public TextBuilder add(String text) {
    return add(LuaString.bytes(text), 0, text.length());
  }

  public int size() {
    return size;
  }

  /** Ends the building. */
  public LuaString build() {
    memory.release(buffer.length);
    var result = LuaString.of(size == buffer.length ? buffer : Arrays.copyOf(buffer, size), memory);
    buffer = new byte[0];
    size = 0;
    return result;
  }
}
