package dev.torc.commands.algorithm;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Map;
import java.util.Optional;

/**
 * The head of a string that is stored in segments. The head and each stored segment are elements of the key. All
 * segments but the last one are full. A segment of zeros is a <em>gap</em>, and is not stored.
 *
 * <pre>
 * the empty name to length segmentBytes checksum (8) [gaps]
 * index (4)      to the bytes of a segment
 * </pre>
 *
 * @param checksum the exclusive or of the {@link #term}s of all segments. A read without a majority may find segments
 *   of different states
 * @param gaps their number. It tells them from segments that a replica lacks. The head omits a 0
 */
public record StringSegments(int length, int segmentBytes, long checksum, int gaps) {
  public static final Bytes HEAD = Bytes.EMPTY;

  public static Bytes name(int index) {
    return BigEndian.of(index);
  }

  /** 0 for a segment that is not stored. */
  public static long term(int index, Bytes segment) {
    return segment.size() == 0 ? 0 : Xxh3.hash(segment) * (2L * index + 1);
  }

  public static StringSegments decode(Bytes head) {
    var in = new ByteReader(head.array());
    return new StringSegments(in.intVarint(), in.intVarint(), in.i64(), in.remaining() > 0 ? in.intVarint() : 0);
  }

  public Bytes encoded() {
    var out = new ByteWriter(3 * Long.BYTES).varint(length).varint(segmentBytes).i64(checksum);
    return (gaps > 0 ? out.varint(gaps) : out).finish();
  }

  /** With the gaps. */
  public int count() {
    return Math.ceilDiv(length, segmentBytes);
  }

  public int stored() {
    return count() - gaps;
  }

  public int bytesOf(int index) {
    return Math.clamp(length - (long) index * segmentBytes, 0, segmentBytes);
  }

  /** The string of these elements, by their names. Empty if they are not all of one state. */
  public static Optional<SparseBytes> join(Map<Bytes, Bytes> elements) {
    return Optional.ofNullable(elements.get(HEAD)).flatMap(head -> decode(head).joined(elements));
  }

  private Optional<SparseBytes> joined(Map<Bytes, Bytes> elements) {
    var string = SparseBytes.zeros(length);
    long sum = 0;
    for (var element : elements.entrySet()) {
      int index = element.getKey().equals(HEAD) ? count() : BigEndian.readInt(element.getKey(), 0);
      if (index < count() && element.getValue().size() == bytesOf(index)) {
        string.put(index * segmentBytes, element.getValue());
        sum ^= term(index, element.getValue());
      }
    }
    return sum == checksum && string.parts().size() == stored() ? Optional.of(string) : Optional.empty();
  }
}
