package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.key.Key;

/** Consecutive places of elements ({@link Key#place}), both ends included. */
public record CursorRange(int first, int last) {

  public static final CursorRange ALL = new CursorRange(0, Key.LAST_PLACE);

  public CursorRange {
    if (first < 0 || last < first || last > Key.LAST_PLACE) {
      throw new IllegalArgumentException("the places " + first + " to " + last);
    }
  }

  public int width() {
    return last - first + 1;
  }

  /** One of so many even parts. There must be no more parts than places. */
  public CursorRange part(int index, int parts) {
    return new CursorRange(start(index, parts), start(index + 1, parts) - 1);
  }

  /** The part that has this place. */
  public int indexOf(int place, int parts) {
    return (int) ((long) (place - first) * parts / width());
  }

  private int start(int index, int parts) {
    return first + (int) Math.ceilDiv((long) index * width(), parts);
  }
}
