package dev.torc.protocol.binary;

import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads what {@link ByteWriter} has written. Each read checks the end of the buffer. A length in the data never causes
 * an allocation larger than the data.
 */
public final class ByteReader {
  private final byte[] buffer;
  private final int end;
  private int position;
  private int format = ByteWriter.FIRST_FORMAT;

  public ByteReader(byte[] buffer) {
    this(buffer, 0, buffer.length);
  }

  public ByteReader(byte[] buffer, int from, int end) {
    this.buffer = buffer;
    this.position = from;
    this.end = end;
  }

  /** Sets the format of the data. The default is the first format. */
  public ByteReader inFormat(int writersFormat) {
    format = writersFormat;
    return this;
  }

  /** The format that {@link ByteWriter#format()} had. */
  public int format() {
    return format;
  }

  public int remaining() {
    return end - position;
  }

  /** Moves behind these bytes if they are next. */
  public boolean skips(byte[] expected) {
    boolean isNext = expected.length <= remaining()
        && Arrays.equals(buffer, position, position + expected.length, expected, 0, expected.length);
    position += isNext ? expected.length : 0;
    return isNext;
  }

  /** The bytes from an earlier position to this one. */
  public byte[] since(int earlier) {
    return Arrays.copyOfRange(buffer, earlier, position);
  }

  public int position() {
    return position;
  }

  /** The next byte, without moving on. */
  public int peek() {
    int next = u8();
    position--;
    return next;
  }

  public int u8() {
    need(1);
    return buffer[position++] & 0xff;
  }

  public int u16() {
    return u8() << 8 | u8();
  }

  public int i32() {
    need(4);
    int value = 0;
    for (int i = 0; i < 4; i++) {
      value = value << 8 | buffer[position++] & 0xff;
    }
    return value;
  }

  public long i64() {
    need(8);
    long value = 0;
    for (int i = position; i < position + 8; i++) {
      value = value << 8 | buffer[i] & 0xff;
    }
    position += 8;
    return value;
  }

  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int b = u8();
      value |= (long) (b & 0x7f) << shift;
      if (b < 0x80) {
        return value;
      }
    }
    throw new MalformedException("a number of more than ten bytes");
  }

  /** A variable-length number that must fit into a non-negative int. */
  public int intVarint() {
    return below(Integer.MAX_VALUE + 1L);
  }

  /** The same below a bound. */
  public int below(long bound) {
    long value = varint();
    if (value < 0 || value >= bound) {
      throw new MalformedException("a number of " + Long.toUnsignedString(value));
    }
    return (int) value;
  }

  /** A constant of an enum, by its ordinal. */
  public <E extends Enum<E>> E oneOf(E[] constants) {
    int ordinal = u8();
    if (ordinal >= constants.length) {
      throw new MalformedException("a constant of number " + ordinal);
    }
    return constants[ordinal];
  }

  /**
   * A count of elements of at least {@code minBytesEach}. The elements must fit into the remaining bytes, so a forged
   * count allocates nothing.
   */
  public int count(int minBytesEach) {
    long count = varint();
    if (count < 0 || count > remaining() / Math.max(1, minBytesEach)) {
      throw new MalformedException("a count of " + Long.toUnsignedString(count) + " in " + remaining() + " bytes");
    }
    return (int) count;
  }

  public Bytes bytes() {
    return raw(count(1));
  }

  public String text() {
    return bytes().text();
  }

  public boolean bool() {
    int b = u8();
    if (b > 1) {
      throw new MalformedException("a flag of " + b);
    }
    return b == 1;
  }

  public Bytes raw(int length) {
    need(length);
    var copy = new byte[length];
    System.arraycopy(buffer, position, copy, 0, length);
    position += length;
    return Bytes.of(copy);
  }

  /** Refuses any remaining bytes. */
  public void end() {
    if (remaining() != 0) {
      throw new MalformedException(remaining() + " bytes too many");
    }
  }

  private void need(int length) {
    if (length < 0 || end - position < length) {
      throw new MalformedException("needs " + length + " bytes, has " + (end - position));
    }
  }

  /** Reads what {@link ByteWriter#all} has written. Each element has at least one byte. */
  public <T> List<T> all(Function<ByteReader, T> each) {
    return all(1, each);
  }

  /** The same for elements of at least {@code minBytesEach}. */
  public <T> List<T> all(int minBytesEach, Function<ByteReader, T> each) {
    int count = count(minBytesEach);
    var elements = new ArrayList<T>(Math.min(count, 1_024));
    for (int i = 0; i < count; i++) {
      elements.add(each.apply(this));
    }
    return elements;
  }

  public <T> Optional<T> optional(Function<ByteReader, T> present) {
    return bool() ? Optional.of(present.apply(this)) : Optional.empty();
  }
}
