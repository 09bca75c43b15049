package dev.torc.engine.scan;

import dev.torc.cluster.storage.element.Survey;
import dev.torc.protocol.Bytes;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * Cuts a large sorted set or list into segments, and knows how many elements each has. Reads that skip elements make
 * the cuts on their way, and later reads jump over whole segments. Without this, each skipped element is a step in the
 * index: 0.25 µs forwards, and up to five times as much backwards. The segments are only in memory.
 */
final class Segments {
  /** So many elements lie between two cuts. */
  static final int SIZE = 256;
  private static final int MOST = 8_192;
  private static final int MOST_ORDER_BYTES = 128;
  private static final int EACH_BYTES = 120;
  private static final long UNKNOWN = -1;

  /** The number of elements from each cut up to the next one. The first cut is the least order. */
  private final TreeMap<Bytes, Long> counts = new TreeMap<>();

  Segments(long count) {
    counts.put(Bytes.EMPTY, count);
  }

  long memoryBytes() {
    return (long) EACH_BYTES * counts.size();
  }

  /** A live element was added or removed. */
  void add(Bytes order, int elements) {
    var segment = counts.floorEntry(order);
    if (segment.getValue() == UNKNOWN) {
      return;
    }
    if (segment.getValue() + elements == 0 && segment.getKey().size() > 0) {
      counts.remove(segment.getKey());
    } else {
      counts.put(segment.getKey(), segment.getValue() + elements);
    }
  }

  /** Passes elements from one end of a range. All values of the collection must be live. */
  final class Skip {
    private final CollectionCount count;
    private final boolean isReversed;
    private final RecordReader reader;
    /** What is left of the range. */
    Bytes from;
    /** Null for the end of the collection. */
    Bytes to;
    long passed;
    /** Steps in the index. */
    int looks;

    Skip(CollectionCount count, Bytes from, Bytes to, boolean isReversed, RecordReader reader) {
      this.count = count;
      this.from = from;
      this.to = to;
      this.isReversed = isReversed;
      this.reader = reader;
    }

    /** Passes up to so many elements. It leaves those of a last small segment to the caller. */
    void pass(long most, int mostLooks) throws RocksDBException {
      boolean goesOn = true;
      while (goesOn && passed < most && looks < mostLooks && (to == null || from.compareTo(to) < 0)) {
        goesOn = passSegment(most - passed);
      }
    }

    private boolean passSegment(long most) throws RocksDBException {
      var segment = !isReversed ? counts.floorEntry(from) : to == null ? counts.lastEntry() : counts.lowerEntry(to);
      var begin = segment.getKey();
      var end = counts.higherKey(begin);
      long size = segment.getValue();
      var low = begin.compareTo(from) > 0 ? begin : from;
      var high = end != null && (to == null || end.compareTo(to) < 0) ? end : to;
      boolean isWhole = low.equals(begin) && Objects.equals(high, end);
      boolean isSmall = size != UNKNOWN && size <= 2 * SIZE;
      if (isWhole && size != UNKNOWN && size <= most) {
        moveTo(isReversed ? low : high, size);
        return true;
      }
      boolean isAtCut = isReversed ? Objects.equals(high, end) : low.equals(begin);
      if (isAtCut && isSmall) {
        return false;
      }
      long before = passed;
      var reached = walk(low, high, Math.min(SIZE, most));
      if (reached == null && isWhole) {
        counts.put(begin, passed - before);
      } else if (reached != null && passed - before == SIZE && !isSmall) {
        cut(segment, reached, isAtCut ? SIZE : UNKNOWN);
      }
      return true;
    }

    /** Steps over so many elements, and returns where they end. Null if there are fewer. */
    private Bytes walk(Bytes low, Bytes high, long most) throws RocksDBException {
      int steps = 0;
      Bytes reached = null;
      try (var cursor = OrderCursor.of(count, low, high, isReversed, reader)) {
        while (reached == null && cursor.next()) {
          if (++steps == most) {
            reached = isReversed ? cursor.order() : Survey.behind(cursor.order());
          }
        }
      }
      looks += steps;
      moveTo(reached != null ? reached : isReversed ? low : high, steps);
      return reached;
    }

    /** @param walked how many elements of the segment lie on the side from which the read comes */
    private void cut(Map.Entry<Bytes, Long> segment, Bytes order, long walked) {
      if (counts.size() < MOST && order.size() <= MOST_ORDER_BYTES && !counts.containsKey(order)) {
        long rest = walked == UNKNOWN || segment.getValue() == UNKNOWN ? UNKNOWN : segment.getValue() - walked;
        counts.put(segment.getKey(), isReversed ? rest : walked);
        counts.put(order, isReversed ? walked : rest);
      }
    }

    /** @param order null for the end of the collection */
    private void moveTo(Bytes order, long elements) {
      passed += elements;
      if (isReversed) {
        to = order;
      } else if (order == null) {
        to = from;
      } else {
        from = order;
      }
    }
  }
}
