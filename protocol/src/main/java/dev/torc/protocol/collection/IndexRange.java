package dev.torc.protocol.collection;

/**
 * Elements by their positions, as in LRANGE and ZRANGE.
 *
 * @param start the first element; a negative number counts from the end, so -1 is the last element
 * @param stop the last element, included; a negative number counts from the end
 */
public record IndexRange(long start, long stop) {
  /** The position of the first element, at most {@link #to}. */
  public int from(int size) {
    return (int) Math.min(to(size), first(size));
  }

  /** The position behind the last element. */
  public int to(int size) {
    long last = stop < 0 ? size + stop : Math.min(stop, size - 1L);
    return last < first(size) ? 0 : (int) last + 1;
  }

  private long first(int size) {
    return Math.max(0, start < 0 ? size + start : start);
  }
}
