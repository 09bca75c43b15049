package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Reads the parts of a value as in an RDB file. The checksum of the payload is correct, but a client can still have
 * created any content. A short payload can expand to many strings, so each string is counted before it is made.
 *
 * <p>
 * A reader for an {@link RdbFile} holds only a part of its input. It skips a string above the limit, and returns an
 * empty one in its place, so that the next key can be read.
 */
final class RdbReader {
  private static final int COMPRESSED = 0xc3;
  /** The memory of a string beside its bytes. */
  private static final int EACH_BYTES = 48;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final RdbFile.Input NOTHING_MORE = (into, from, most) -> -1;

  private final int maxBytes;
  private final LongPredicate memory;
  /** Null unless it reads for a file. */
  private RdbFile.Input input;
  private byte[] in;
  private int end;
  private int at;
  /** The number and the checksum of the bytes that have left the array. */
  private long droppedBytes;
  private long droppedChecksum;
  private long skippedBytes;
  private boolean isCutShort;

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

  RdbReader(RdbFile.Input input, int maxBytes) {
    this(new byte[BUFFER_BYTES], 0, maxBytes, bytes -> true);
    this.input = input;
  }

  /** Reads the value in a payload as a part of a file. */
  RdbReader(Bytes payload, int maxBytes) {
    this(payload.array(), payload.size() - DumpPayload.FOOTER_BYTES, maxBytes, bytes -> true);
    this.input = NOTHING_MORE;
  }

  /** The strings that the next string holds in this form. None if it was skipped. */
  List<Bytes> packed(Function<RdbReader, List<Bytes>> form) {
    var packed = string();
    return hasSkipped() ? List.of() : form.apply(new RdbReader(packed.array(), packed.size(), maxBytes, memory));
  }

  void checkEnd() {
    check(isAtEnd());
  }

  int position() {
    return at;
  }

  boolean isAtEnd() { return !has(1); }

  /** The bytes of the input that it has read. */
  long offset() {
    return droppedBytes + at;
  }

  /** Of the bytes that it has read. */
  long checksum() {
    return Crc64.after(droppedChecksum, in, at);
  }

  boolean isCutShort() { return isCutShort; }

  boolean hasSkipped() {
    return skippedBytes > 0;
  }

  /** The size of the longest string that it has skipped since the last call; 0 if there is none. */
  long takeSkipped() {
    long bytes = skippedBytes;
    skippedBytes = 0;
    return bytes;
  }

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
    if (input != null && size > maxBytes) {
      return skipped(size, size);
    }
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
    if (bytes < 0 || !has(bytes)) {
      isCutShort = bytes > 0;
      at = end;
      throw malformed();
    }
    at += (int) bytes;
  }

  /** Whether the array has so many more bytes, after it was filled. */
  private boolean has(long bytes) {
    if (bytes <= end - at || input == null || input == NOTHING_MORE) {
      return bytes <= end - at;
    }
    droppedChecksum = checksum();
    droppedBytes += at;
    var next = bytes > in.length ? new byte[(int) bytes] : in;
    System.arraycopy(in, at, next, 0, end - at);
    in = next;
    end -= at;
    at = 0;
    for (int count = 0; end < bytes && count >= 0; end += Math.max(0, count)) {
      count = input.read(in, end, in.length - end);
    }
    return bytes <= end;
  }

  private Bytes skipped(long storedBytes, long size) {
    for (long left = storedBytes; left > 0; left -= BUFFER_BYTES) {
      skip(Math.min(left, BUFFER_BYTES));
    }
    onSkipped(size);
    return Bytes.EMPTY;
  }

  /** The value lacks a string of this size, unless that is 0. */
  void onSkipped(long size) {
    skippedBytes = Math.max(skippedBytes, size);
  }

  void skipString() {
    long before = skippedBytes;
    string();
    skippedBytes = before;
  }

  /** Each item of a module begins with its kind, and the kind 0 ends them. */
  void skipModuleItems() {
    for (long kind = size(); kind != 0; kind = size()) {
      switch ((int) Math.min(kind, Byte.MAX_VALUE)) {
        case 1, 2 -> skipNumbers(1);
        case 3 -> little(Float.BYTES);
        case 4 -> little(Double.BYTES);
        case 5 -> skipString();
        default -> throw malformed();
      }
    }
  }

  void skipNumbers(int count) {
    for (int i = 0; i < count; i++) {
      unsigned();
    }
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
    if (input != null && Math.max(packed, size) > maxBytes) {
      return skipped(packed, Math.max(packed, size));
    }
    if (!has(packed)) {
      skip(packed);
    }
    check(size >= 1 && size <= Lzf.MOST_TIMES * packed);
    take(size);
    skip(packed);
    return Bytes.of(Lzf.expand(in, at - (int) packed, at, (int) size).orElseThrow(RdbReader::malformed));
  }

  /** Counts a string that the value uses once more. */
  Bytes again(Bytes string) {
    take(string.size());
    return string;
  }

  void take(long size) {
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
    check(more >= 0);
    long size = first < 0x80 ? first & 0x3f : 0;
    for (int i = 0; i < more; i++) {
      size = size << 8 | u8();
    }
    return size;
  }
}
