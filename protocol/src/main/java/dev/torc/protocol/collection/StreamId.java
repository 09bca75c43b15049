package dev.torc.protocol.collection;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.Optional;

/** The id of an entry of a stream: a time, and a number within that millisecond. Both are unsigned. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  public static final int BYTES = 2 * Long.BYTES;
  /** No entry has it. */
  public static final StreamId ZERO = new StreamId(0, 0);
  public static final StreamId LAST = new StreamId(-1, -1);

  public static StreamId read(Bytes from, int at) {
    return new StreamId(BigEndian.read(from, at), BigEndian.read(from, at + Long.BYTES));
  }

  /** The bytes of ids sort as the ids do. */
  public Bytes bytes() {
    var bytes = new byte[BYTES];
    BigEndian.put(millis, bytes, 0);
    BigEndian.put(sequence, bytes, Long.BYTES);
    return Bytes.of(bytes);
  }

  /** Empty for {@link #LAST}. */
  public Optional<StreamId> next() {
    return equals(LAST)
        ? Optional.empty()
        : Optional.of(new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1));
  }

  /** Empty for {@link #ZERO}. */
  public Optional<StreamId> previous() {
    return equals(ZERO)
        ? Optional.empty()
        : Optional.of(new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1));
  }

  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  public StreamId max(StreamId other) {
    return isAfter(other) ? this : other;
  }

  @Override
  public int compareTo(StreamId other) {
    int byTime = Long.compareUnsigned(millis, other.millis);
    return byTime != 0 ? byTime : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
