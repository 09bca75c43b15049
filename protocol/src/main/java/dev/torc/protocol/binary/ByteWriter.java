package dev.torc.protocol.binary;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Writes binary data into a growing buffer: big-endian numbers, variable-length numbers (LEB128, unsigned), and bytes
 * with their length.
 */
public final class ByteWriter {
  static final int FIRST_FORMAT = 1;
  private static final int LARGE_BYTES = 1 << 20;
  /** Room after a large value, so that what follows does not copy it again. */
  private static final int AFTER_LARGE_BYTES = 1024;

  /** A value that writes its own form. */
  public interface Writable {
    void write(ByteWriter out);
  }

  private byte[] buffer;
  private int size;
  private int format = FIRST_FORMAT;

  public ByteWriter(int expectedBytes) {
    buffer = new byte[Math.max(16, expectedBytes)];
  }

  /** Takes data that is complete, without a copy. A further write allocates a new buffer. */
  public ByteWriter(byte[] written) {
    buffer = written;
    size = written.length;
  }

  /** Sets the format to write. The default is the first format. */
  public ByteWriter inFormat(int readersFormat) {
    format = readersFormat;
    return this;
  }

  /**
   * The format that both nodes can read. The reader must use the same one. Stored bytes do not name their format, so it
   * is the first one for them: see "Formats" in ARCHITECTURE.md.
   */
  public int format() {
    return format;
  }

  public int size() {
    return size;
  }

  public ByteWriter u8(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
    return this;
  }

  public ByteWriter u16(int value) {
    return u8(value >>> 8).u8(value);
  }

  public ByteWriter i32(int value) {
    reserve(4);
    for (int shift = 24; shift >= 0; shift -= 8) {
      buffer[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  public ByteWriter i64(long value) {
    reserve(8);
    BigEndian.put(value, buffer, size);
    size += 8;
    return this;
  }

  /** An unsigned number: one byte for 0 … 127, and up to ten for higher ones. */
  public ByteWriter varint(long value) {
    reserve(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
    return this;
  }

  public ByteWriter bytes(Bytes value) {
    varint(value.size());
    return raw(value.array(), 0, value.size());
  }

  /** As {@link #bytes}, without room after a large value. If nothing follows, {@link #finish} need not copy it. */
  public ByteWriter lastBytes(Bytes value) {
    varint(value.size()).reserve(value.size(), 0);
    return raw(value.array(), 0, value.size());
  }

  public ByteWriter put(Writable value) {
    value.write(this);
    return this;
  }

  public ByteWriter text(String value) {
    return bytes(Bytes.of(value.getBytes(StandardCharsets.UTF_8)));
  }

  public ByteWriter bool(boolean value) {
    return u8(value ? 1 : 0);
  }

  /** Only the bytes, without their length. */
  public ByteWriter raw(byte[] source, int from, int length) {
    reserve(length);
    System.arraycopy(source, from, buffer, size, length);
    size += length;
    return this;
  }

  public byte[] toArray() {
    return Arrays.copyOf(buffer, size);
  }

  /** What was written. It may be the buffer itself, so the writer is not used again. */
  public Bytes finish() {
    return Bytes.of(size == buffer.length ? buffer : toArray());
  }

  /** The buffer itself. The first {@link #size()} bytes are valid until the next write. */
  public byte[] buffer() {
    return buffer;
  }

  /** Empties the writer. It keeps its buffer, unless a large value has made it too large. */
  public void clear() {
    size = 0;
    if (buffer.length > LARGE_BYTES) {
      buffer = new byte[AFTER_LARGE_BYTES];
    }
  }

  private void reserve(int more) {
    reserve(more, AFTER_LARGE_BYTES);
  }

  private void reserve(int more, int afterLarge) {
    if (buffer.length - size < more) {
      int roomy = buffer.length + (buffer.length < LARGE_BYTES ? buffer.length : buffer.length / 4);
      int enough = Math.addExact(size, more) + (more < LARGE_BYTES ? 0 : afterLarge);
      buffer = Arrays.copyOf(buffer, Math.max(roomy, enough));
    }
  }

  /** A count, then each element. */
  public <T> ByteWriter all(List<T> elements, BiConsumer<T, ByteWriter> each) {
    varint(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      each.accept(elements.get(i), this);
    }
    return this;
  }

  /** A flag, then the value if there is one. */
  public <T> ByteWriter optional(Optional<T> value, BiConsumer<T, ByteWriter> present) {
    bool(value.isPresent());
    if (value.isPresent()) {
      present.accept(value.get(), this);
    }
    return this;
  }
}
