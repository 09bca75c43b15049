package dev.torc.protocol.value;

import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * Reads the parts of a value as in an RDB file. The checksum of the payload is correct, but a client can still have
 * created any content. A short payload can expand to many strings, so each string is counted before it is made.
 */
final class RdbReader {
  private static final int COMPRESSED = 0xc3;
  /** The memory of a string beside its bytes. */
  private static final int EACH_BYTES = 48;

  private final byte[] in;
  private final int end;
  private final int maxBytes;
  private final LongPredicate memory;
  private int at;

  /** The value cannot be decoded, or it is larger than the caller allows. */
  static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isTooLong;

    private Refused(boolean isTooLong) {
      super(null, null, false, false);
      this.isTooLong = isTooLong;
    }

    boolean isTooLong() { return isTooLong; }
  }

  static Refused malformed() {
    return new Refused(false);
  }

  static void check(boolean isWellFormed) {
    if (!isWellFormed) {
      throw malformed();
    }
  }

  /**
   * @param maxBytes the maximum size of a string
   * @param memory gets the memory of each string, and says whether the string may be made
   */
  RdbReader(byte[] in, int end, int maxBytes, LongPredicate memory) {
    this.in = in;
    this.end = end;
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /** A reader of the next string, which holds packed strings. */
  RdbReader packed() {
    var packed = string();
    return new RdbReader(packed.array(), packed.size(), maxBytes, memory);
  }

  void checkEnd() {
    check(isAtEnd());
  }

  int position() {
    return at;
  }

  boolean isAtEnd() { return at == end; }

  int u8() {
    skip(1);
    return in[at - 1] & 0xff;
  }

  /** A little-endian number of up to 8 bytes, unsigned if there are fewer. */
  long little(int bytes) {
    skip(bytes);
    return DumpPayload.unsigned(in, at - bytes, bytes);
  }

  long signed(int bytes) {
    int above = Long.SIZE - Byte.SIZE * bytes;
    return little(bytes) << above >> above;
  }

  Bytes bytes(long size) {
    skip(size);
    take(size);
    return Bytes.of(Arrays.copyOfRange(in, at - (int) size, at));
  }

  /** A number as a string. */
  Bytes text(long number) {
    var text = Long.toString(number);
    take(text.length());
    return Bytes.of(text);
  }

  private void skip(long bytes) {
    if (bytes < 0 || bytes > end - at) {
      throw malformed();
    }
    at += (int) bytes;
  }

  /** A string. Redis writes short numbers in binary form, and compresses long strings. */
  Bytes string() {
    int first = u8();
    return switch (first) {
      case DumpPayload.INT8 -> text(signed(1));
      case DumpPayload.INT16 -> text(signed(2));
      case DumpPayload.INT32 -> text(signed(4));
      case COMPRESSED -> compressed();
      default -> bytes(size(first));
    };
  }

  private Bytes compressed() {
    long packed = size();
    long size = size();
    if (packed > end - at || size < 1 || size > Lzf.MOST_TIMES * packed) {
      throw malformed();
    }
    take(size);
    skip(packed);
    return Bytes.of(Lzf.expand(in, at - (int) packed, at, (int) size).orElseThrow(RdbReader::malformed));
  }

  /** Counts a string that the value uses once more. */
  Bytes again(Bytes string) {
    take(string.size());
    return string;
  }

  private void take(long size) {
    if (size > maxBytes || !memory.test(EACH_BYTES + size)) {
      throw new Refused(true);
    }
  }

  long size() {
    return size(u8());
  }

  private long size(int first) {
    long size = unsigned(first);
    check(size >= 0);
    return size;
  }

  /** A number of 64 bits in the form of a size. */
  long unsigned() {
    return unsigned(u8());
  }

  /** A size is big-endian, unlike all other numbers. */
  private long unsigned(int first) {
    int more = first < 0x40
        ? 0
        : first < 0x80 ? 1 : first == DumpPayload.SIZE32 ? 4 : first == DumpPayload.SIZE64 ? 8 : -1;
    if (more < 0) {
      throw malformed();
    }
    long size = first < 0x80 ? first & 0x3f : 0;
    for (int i = 0; i < more; i++) {
      size = size << 8 | u8();
    }
    return size;
  }
}
