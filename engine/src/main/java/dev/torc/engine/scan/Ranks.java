package dev.torc.engine.scan;

import dev.torc.cluster.data.version.Element;
import dev.torc.engine.table.Budget;
import dev.torc.protocol.Bytes;
import org.rocksdb.RocksDBException;

/**
 * Answers for one step how many live elements of a collection lie before an order, and which one has a rank. It finds
 * the segment in the {@link Positions}, and walks that segment in the index. A walk through a large segment cuts it. So
 * the first questions after a restart read the index once, in as many steps as that takes.
 */
final class Ranks {
  /** The step has used up its looks. Its cuts or marks stay, so the same question gets further in the next step. */
  static final class Unfinished extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unfinished() {
      super(null, null, false, false);
    }
  }

  /** Only a larger segment may be walked backwards. */
  private static final int LARGE_SEGMENT = 8 * Positions.SIZE;
  /** So many bytes of an order take as long as one more entry. */
  private static final int BYTES_FOR_LOOK = 256;

  private final CollectionCount count;
  private final RecordReader reader;
  private final Positions positions;
  private final Budget budget = new Budget(OrderScan.LOOKS);

  /** The count must be complete. */
  Ranks(CollectionCount count, RecordReader reader) {
    reader.tables();
    this.count = count;
    this.reader = reader;
    this.positions = count.makePositions();
  }

  /**
   * The number of live elements before an order.
   *
   * @param order null for the end of the collection
   * @param isNearEnd whether the order is probably nearer to the end of the collection
   */
  long before(Bytes order, boolean isNearEnd) throws RocksDBException {
    if (order == null || order.compareTo(count.end()) >= 0) {
      return count.count();
    }
    if (order.compareTo(count.first()) <= 0) {
      return 0;
    }
    var segment = positions.at(order);
    var walk = new Walk(segment, isNearEnd && segment.size() > LARGE_SEGMENT);
    if (walk.isReversed) {
      walk.pass(order, segment.to(), Long.MAX_VALUE);
      return segment.before() + segment.size() - walk.passed;
    }
    walk.pass(segment.from(), order, Long.MAX_VALUE);
    return segment.before() + walk.passed;
  }

  /** The order of the live element with this rank; null if there is none. */
  Bytes orderAt(long rank) throws RocksDBException {
    if (rank < 0 || rank >= count.count()) {
      return null;
    }
    var segment = positions.atRank(rank);
    long before = rank - segment.before();
    long behind = segment.size() - 1 - before;
    boolean isReversed = segment.size() > LARGE_SEGMENT && behind < before / OrderScan.LOOKS_BACKWARDS;
    return new Walk(segment, isReversed).pass(segment.from(), segment.to(), isReversed ? behind : before);
  }

  /** Cuts the segments that writes have made too large. What one step cannot do is left to the reads. */
  void cutOvergrown() throws RocksDBException {
    try {
      for (var order : positions.takeOvergrown()) {
        var segment = positions.at(order);
        new Walk(segment, false).pass(segment.from(), segment.to(), Long.MAX_VALUE);
      }
    } catch (Unfinished leftToReads) {
      // The positions are right with any cuts.
    }
  }

  /** Passes the entries of a segment from one of its ends, and cuts off what it has passed. */
  private final class Walk {
    private final boolean isReversed;
    /** The live elements of the part that is not cut off. */
    private long size;
    private long passed;
    // Since the last cut.
    private int entries;
    private int live;

    private Walk(Positions.Segment segment, boolean isReversed) {
      this.isReversed = isReversed;
      this.size = segment.size();
    }

    /** Passes so many live elements, and returns the order of the next one. Null if there is none. */
    private Bytes pass(Bytes from, Bytes to, long wanted) throws RocksDBException {
      try (var cursor = OrderCursor.of(count, from, to, isReversed, budget, reader)) {
        Bytes beforeCut = null;
        while (cursor.next()) {
          if (beforeCut != null) {
            cut(beforeCut, cursor.order());
          }
          entries++;
          if (isLive(cursor)) {
            if (passed == wanted) {
              return cursor.order();
            }
            passed++;
            live++;
          }
          beforeCut = isCutDue() ? cursor.order() : null;
        }
        if (cursor.rest().isEmpty()) {
          return null;
        }
        positions.cutAt(cursor.rest().get(), isReversed ? size - live : live);
        throw new Unfinished();
      }
    }

    /** Entries of deleted elements are cut off too, so that later walks do not pass them. */
    private boolean isCutDue() {
      return (live >= Positions.SIZE && size - live >= Positions.SIZE / 2) || entries >= LARGE_SEGMENT;
    }

    private void cut(Bytes last, Bytes next) {
      positions.cut(isReversed ? next : last, isReversed ? last : next, isReversed ? size - live : live);
      budget.spend((long) entries * ((isReversed ? OrderScan.LOOKS_BACKWARDS - 1 : 0) + last.size() / BYTES_FOR_LOOK));
      size -= live;
      entries = 0;
      live = 0;
      if (budget.isSpent()) {
        throw new Unfinished();
      }
    }
  }

  private boolean isLive(OrderCursor cursor) throws RocksDBException {
    var state = cursor.state();
    if (state != OrderCursor.State.UNKNOWN) {
      return state == OrderCursor.State.LIVE;
    }
    var order = cursor.order();
    var id = OrderIndex.id(count.type(), order);
    budget.spend(OrderScan.LOOKS_FOR_RECORD);
    return new Element(id, reader.record(count.collection().element(id), count.count())).live(count.deleted(), 0)
        .filter(it -> OrderIndex.order(count.type(), id, it.content()).equals(order)).isPresent();
  }
}
