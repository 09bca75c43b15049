package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Bloom filters of the values in a long list, each for a span of neighbouring items. A search skips the spans that lack
 * its value. It walks the others and the <em>gaps</em> between the spans, and makes filters for those gaps. A write
 * adds its value to the filter of its span. A span that has changed much becomes a gap. All of this is only in memory.
 */
final class ValueFilters {
  /** A shorter list is walked. */
  static final int MIN_ITEMS = 512;
  private static final int SPAN_ITEMS = 128;
  private static final int MAX_CHANGES = SPAN_ITEMS / 2;
  /** A filter has 2,048 bits, and a value sets five. So about one span in 700 is walked without a match. */
  private static final int INDEX_BITS = 11;
  private static final int PROBES = 5;
  private static final int FILTER_BYTES = 450;

  /**
   * The next part of a search.
   *
   * @param skipped the items before it, none of which has the value
   * @param walked may be empty at the end of the search
   * @param gap takes the items of the walk; null if they have a filter
   */
  record Part(long skipped, Holes.Span walked, Gap gap) {}

  /** By the beginnings of their spans. No two overlap. */
  private final NavigableMap<Bytes, Filter> filters = new TreeMap<>();
  private long bytes;

  long memoryBytes() {
    return bytes;
  }

  /** Whether removals have left far more filters than a list of this length needs. */
  boolean isScattered(long items) {
    return filters.size() > 4 * items / SPAN_ITEMS;
  }

  /**
   * An item was written.
   *
   * @param items 1 if it is new, -1 if it was removed, else 0
   * @param value null if it was removed
   */
  void onWritten(Bytes order, int items, Payload value) {
    var filter = at(order);
    if (filter == null) {
      return;
    }
    filter.items += items;
    if (++filter.changes > MAX_CHANGES) {
      bytes -= filters.remove(filter.span.from()).bytes();
    } else if (value != null) {
      filter.add(hashOf(value));
    }
  }

  /** Empty if an outline omits the value. */
  static OptionalLong hashOf(Payload value) {
    return value instanceof Bytes held ? OptionalLong.of(Selected.Range.hashOf(held)) : OptionalLong.empty();
  }

  /** Null in a gap. */
  private Filter at(Bytes order) {
    var floor = filters.floorEntry(order);
    return floor != null && order.compareTo(floor.getValue().span.to()) < 0 ? floor.getValue() : null;
  }

  /** @param rest of the search, not empty */
  Part next(Holes.Span rest, boolean isReversed, long valueHash) {
    var lowest = at(rest.from());
    var inside = filters.subMap(lowest == null ? rest.from() : lowest.span.from(), true, rest.to(), false);
    var reached = isReversed ? rest.to() : rest.from();
    var end = isReversed ? rest.from() : rest.to();
    long skipped = 0;
    for (var filter : (isReversed ? inside.descendingMap() : inside).values()) {
      var near = isReversed ? filter.span.to() : filter.span.from();
      var far = isReversed ? filter.span.from() : filter.span.to();
      if (isBefore(reached, near, isReversed)) {
        boolean isEnclosed = (isReversed ? filters.ceilingKey(reached) : filters.lowerKey(reached)) != null;
        return new Part(skipped, span(reached, near, isReversed),
            new Gap(reached, isEnclosed ? near : null, isReversed));
      }
      boolean isCut = isBefore(end, far, isReversed);
      if (isCut || !near.equals(reached) || filter.mayHave(valueHash)) {
        return new Part(skipped, span(reached, isCut ? end : far, isReversed), null);
      }
      skipped += filter.items;
      reached = far;
    }
    return new Part(skipped, span(reached, end, isReversed), new Gap(reached, null, isReversed));
  }

  private static boolean isBefore(Bytes one, Bytes other, boolean isReversed) {
    return isReversed ? other.compareTo(one) < 0 : one.compareTo(other) < 0;
  }

  private static Holes.Span span(Bytes near, Bytes far, boolean isReversed) {
    return isReversed ? new Holes.Span(far, near) : new Holes.Span(near, far);
  }

  /** Makes the filters of a gap from the items that a walk passes. At an end of the list, it makes only full ones. */
  final class Gap {
    private final boolean isReversed;
    /** Null unless filters lie on both sides. */
    private final Bytes end;
    private Bytes reached;
    private Filter open = new Filter();

    private Gap(Bytes start, Bytes end, boolean isReversed) {
      this.reached = start;
      this.end = end;
      this.isReversed = isReversed;
    }

    /** The cursor is at a live item. */
    void add(OrderCursor cursor, OptionalLong valueHash) {
      open.add(valueHash);
      if (++open.items == SPAN_ITEMS) {
        closeAt(isReversed ? cursor.order() : Survey.behind(cursor.order()));
      }
    }

    /** The walk has passed all items. */
    void finish() {
      if (end != null && isBefore(reached, end, isReversed)) {
        closeAt(end);
      }
    }

    private void closeAt(Bytes bound) {
      open.span = span(reached, bound, isReversed);
      filters.put(open.span.from(), open);
      bytes += open.bytes();
      reached = bound;
      open = new Filter();
    }
  }

  private static final class Filter {
    private final long[] bits = new long[(1 << INDEX_BITS) / Long.SIZE];
    private Holes.Span span;
    private int items;
    private int changes;
    private boolean hasUnknownValue;

    private long bytes() {
      return (long) FILTER_BYTES + span.from().size() + span.to().size();
    }

    private void add(OptionalLong valueHash) {
      hasUnknownValue |= valueHash.isEmpty();
      for (int probe = 0; probe < PROBES && !hasUnknownValue; probe++) {
        int index = index(valueHash.getAsLong(), probe);
        bits[index / Long.SIZE] |= 1L << index;
      }
    }

    private boolean mayHave(long valueHash) {
      for (int probe = 0; probe < PROBES && !hasUnknownValue; probe++) {
        int index = index(valueHash, probe);
        if ((bits[index / Long.SIZE] & 1L << index) == 0) {
          return false;
        }
      }
      return true;
    }

    private static int index(long valueHash, int probe) {
      return (int) (valueHash * 0x9e37_79b9_7f4a_7c15L << INDEX_BITS * probe >>> Long.SIZE - INDEX_BITS);
    }
  }
}
