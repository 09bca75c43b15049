package dev.torc.protocol.json;

import dev.torc.protocol.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** JSON text that grows up to a limit. */
public final class JsonBuffer extends ByteArrayOutputStream {
  private final int maxBytes;

  public JsonBuffer(int expectedBytes, int maxBytes) {
    super(Math.min(expectedBytes, maxBytes));
    this.maxBytes = maxBytes;
  }

  public JsonBuffer add(char symbol) {
    reserve(1);
    buf[count++] = (byte) symbol;
    return this;
  }

  public JsonBuffer add(Bytes text, int from, int to) {
    reserve(to - from);
    System.arraycopy(text.array(), from, buf, count, to - from);
    count += to - from;
    return this;
  }

  public JsonBuffer add(Bytes text) {
    return add(text, 0, text.size());
  }

  public JsonBuffer add(JsonValue value) {
    return add(value.text(), value.start(), value.end());
  }

  /** Adds the name of a member with its colon. An item of an array has none. */
  public JsonBuffer addName(JsonValue member) {
    return add(member.text(), member.head(), member.start());
  }

  /** Adds a comma, unless an array or an object has just begun. */
  public JsonBuffer separate() {
    return buf[count - 1] == '[' || buf[count - 1] == '{' ? this : add(',');
  }

  public void dropComma() {
    count -= count > 0 && buf[count - 1] == ',' ? 1 : 0;
  }

  /** Returns the text that it has removed. */
  public Bytes removeFrom(int offset) {
    var removed = Bytes.of(Arrays.copyOfRange(buf, offset, count));
    count = offset;
    return removed;
  }

  /** @throws JsonException unless so many more bytes fit */
  void reserve(int more) {
    if (more > maxBytes - count) {
      throw JsonException.tooLong(maxBytes);
    }
    if (more > buf.length - count) {
      buf = Arrays.copyOf(buf, Math.clamp(2L * buf.length, count + more, maxBytes));
    }
  }

  /** Nothing may be added afterwards. */
  public Bytes toBytes() {
    reserve(0);
    return Bytes.of(count == buf.length ? buf : Arrays.copyOf(buf, count));
  }
}
