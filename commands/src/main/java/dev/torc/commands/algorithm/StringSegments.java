package dev.torc.commands.algorithm;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Map;
import java.util.Optional;

/**
 * The head of a string that is stored in segments. The head and each segment are elements of the key. All segments
 * exist, and all but the last one are full.
 *
 * <pre>
 * the empty name to length segmentBytes checksum (8)
 * index (4)      to the bytes of a segment
 * </pre>
 *
 * @param checksum the exclusive or of the {@link #term}s of all segments. A read without a majority may find segments
 *   of different states
 */
public record StringSegments(int length, int segmentBytes, long checksum) {
  public static final Bytes HEAD = Bytes.EMPTY;

  public static Bytes name(int index) {
    return BigEndian.of(index);
  }

  /** 0 for a segment that does not exist. */
  public static long term(int index, Bytes segment) {
    return segment.size() == 0 ? 0 : Xxh3.hash(segment) * (2L * index + 1);
  }

  public static StringSegments decode(Bytes head) {
    var in = new ByteReader(head.array());
    return new StringSegments(in.intVarint(), in.intVarint(), in.i64());
  }

  public Bytes encoded() {
    return new ByteWriter(3 * Long.BYTES).varint(length).varint(segmentBytes).i64(checksum).finish();
  }

  public int count() {
    return Math.ceilDiv(length, segmentBytes);
  }

  public int bytesOf(int index) {
    return Math.clamp(length - (long) index * segmentBytes, 0, segmentBytes);
  }

  /** The string of these elements, by their names. Empty if they are not all of one state. */
  public static Optional<Bytes> join(Map<Bytes, Bytes> elements) {
    return Optional.ofNullable(elements.get(HEAD)).flatMap(head -> decode(head).joined(elements));
  }

  private Optional<Bytes> joined(Map<Bytes, Bytes> elements) {
    var whole = new byte[length];
    long sum = 0;
    for (int index = 0; index < count(); index++) {
      var segment = elements.getOrDefault(name(index), Bytes.EMPTY);
      if (segment.size() != bytesOf(index)) {
        return Optional.empty();
      }
      System.arraycopy(segment.array(), 0, whole, index * segmentBytes, segment.size());
      sum ^= term(index, segment);
    }
    return sum == checksum ? Optional.of(Bytes.of(whole)) : Optional.empty();
  }
}
