package dev.torc.engine.scan;

import dev.torc.protocol.Bytes;

/**
 * Two places in a hash's order of expiry, so that no read passes the same entries again. No live field is before the
 * first one, and the fields before the second one are counted. Each write keeps both true. They are only in memory.
 */
final class ExpiryMarks {
  private static final int OBJECT_BYTES = 120;

  private Bytes first = Bytes.EMPTY;
  private Bytes countedTo = Bytes.EMPTY;
  private long counted;

  long memoryBytes() {
    return (long) OBJECT_BYTES + first.size() + countedTo.size();
  }

  Bytes first() {
    return first;
  }

  Bytes countedTo() {
    return countedTo;
  }

  /** The number of live fields before {@link #countedTo}. */
  long counted() {
    return counted;
  }

  /** A read has found that no live field is before this order. */
  void onFirst(Bytes order) {
    first = CollectionCount.floor(order);
  }

  /** A read has found so many live fields before this order. */
  void onCounted(Bytes order, long fields) {
    countedTo = order;
    counted = fields;
  }

  /** A live field was added (1) or removed (-1). */
  void add(Bytes order, int fields) {
    counted += order.compareTo(countedTo) < 0 ? fields : 0;
    if (order.compareTo(first) < 0) {
      onFirst(order);
    }
  }
}
