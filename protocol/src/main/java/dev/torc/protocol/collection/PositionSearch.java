package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;

/**
 * Finds an element in a list, as LPOS, LREM and LINSERT do.
 *
 * @param rank the first match to return: 1 is the first from the left, -1 the first from the right. Not 0
 * @param count how many matches to return; 0 for all
 * @param longest how many elements to compare; 0 for all
 */
public record PositionSearch(Bytes element, long rank, long count, long longest) {
  public PositionSearch {
    if (rank == 0 || count < 0 || longest < 0) {
      throw new IllegalArgumentException("rank, count, longest = " + rank + ", " + count + ", " + longest);
    }
  }

  /** The first match from the left. */
  public static PositionSearch first(Bytes element) {
    return new PositionSearch(element, 1, 1, 0);
  }

  /** The elements that LREM removes: with a negative count, so many from the right. */
  public static PositionSearch removal(Bytes element, long count) {
    return new PositionSearch(element, count < 0 ? -1 : 1, count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count),
        0);
  }
}
