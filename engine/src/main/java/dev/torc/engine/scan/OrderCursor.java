package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.RowRange;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.TableCursor;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/** Walks over the orders of one collection between two bounds: in memory if they are known, else in the index. */
abstract class OrderCursor implements AutoCloseable {
  /** What is known of an element without its record. */
  enum State {
    LIVE,
    DEAD,
    UNKNOWN
  }

  /** Moves to the next order, at first to the first one. False at the end, and at a pause. Another call ends that. */
  abstract boolean next() throws RocksDBException;

  /** After a pause, the bound of what is left: its beginning, or its end if the cursor is reversed. */
  Optional<Bytes> rest() {
    return Optional.empty();
  }

  abstract Bytes order();

  abstract State state();

  /** The {@link IndexEntry} of the element. The array is valid until the next move. */
  byte[] entry() {
    return IndexEntry.ASK_RECORD;
  }

  @Override
  public void close() {}

  /**
   * The orders of the elements. Deleted entries outside the bounds of the collection or in its {@link Holes} are not
   * touched: to pass 100,000 of them takes RocksDB 13 ms.
   *
   * @param to null for the end of the collection
   */
  static OrderCursor of(CollectionCount count, Bytes from, Bytes to, boolean isReversed, Budget budget,
      RecordReader reader) {
    var orders = count.orders();
    if (orders != null) {
      int start = index(orders, from);
      var part = orders.subList(start, Math.max(start, to == null ? orders.size() : index(orders, to)));
      return new InMemory(isReversed ? part.reversed() : part);
    }
    if (!count.isComplete()) {
      return inIndex(count, count.type(), from, to, isReversed, budget, reader);
    }
    var span = new Holes.Span(from.compareTo(count.first()) < 0 ? count.first() : from,
        to == null || to.compareTo(count.end()) > 0 ? count.end() : to);
    if (count.holes() == null) {
      return inIndex(count, count.type(), span.from(), span.to(), isReversed, budget, reader);
    }
    var parts = count.holes().outside(span);
    return new InParts((isReversed ? parts.reversed() : parts).iterator(),
        part -> inIndex(count, count.type(), part.from(), part.to(), isReversed, budget, reader));
  }

  /** The orders of a collection whose values are all live. They are fewer if one step cannot read them all. */
  static List<Bytes> all(CollectionCount count, RecordReader reader) throws RocksDBException {
    var orders = new ArrayList<Bytes>();
    try (var cursor = of(count, Bytes.EMPTY, null, false, ElementScan.budget(count.count() + 1), reader)) {
      while (cursor.next()) {
        orders.add(cursor.order());
      }
    }
    return orders;
  }

  /** The entries of the index, also those of elements that are deleted. */
  static OrderCursor ofIndex(CollectionCount count, Bytes from, Budget budget, RecordReader reader) {
    return inIndex(count, count.type(), from, null, false, budget, reader);
  }

  /** The orders of the fields that expire. */
  static OrderCursor ofExpiring(CollectionCount count, Bytes from, Bytes to, boolean isReversed, Budget budget,
      RecordReader reader) {
    var first = count.firstExpiring();
    return count.summary().nextExpiryMillis() == Summary.NO_EXPIRY
        ? new InMemory(List.of())
        : inIndex(count, OrderIndex.EXPIRING, from.compareTo(first) < 0 ? first : from, to, isReversed, budget, reader);
  }

  private static OrderCursor inIndex(CollectionCount count, ValueType type, Bytes from, Bytes to, boolean isReversed,
      Budget budget, RecordReader reader) {
    return to != null && from.compareTo(to) >= 0 || !reader.tables().has(Table.ORDER)
        ? new InMemory(List.of())
        : new InIndex(count, type, new Holes.Span(from, to), isReversed, budget, reader);
  }

  private static int index(List<Bytes> orders, Bytes order) {
    int found = Collections.binarySearch(orders, order);
    return found < 0 ? -found - 1 : found;
  }

  private static final class InMemory extends OrderCursor {
    private final List<Bytes> orders;
    private int at = -1;

    private InMemory(List<Bytes> orders) {
      this.orders = orders;
    }

    @Override
    boolean next() {
      return ++at < orders.size();
    }

    @Override
    Bytes order() {
      return orders.get(at);
    }

    @Override
    State state() {
      return State.LIVE;
    }
  }

  private static final class InParts extends OrderCursor {
    private final Iterator<Holes.Span> parts;
    private final Function<Holes.Span, OrderCursor> opening;
    private OrderCursor current = new InMemory(List.of());

    private InParts(Iterator<Holes.Span> parts, Function<Holes.Span, OrderCursor> opening) {
      this.parts = parts;
      this.opening = opening;
    }

    @Override
    boolean next() throws RocksDBException {
      while (!current.next()) {
        if (!parts.hasNext() || current.rest().isPresent()) {
          return false;
        }
        close();
        current = opening.apply(parts.next());
      }
      return true;
    }

    @Override
    Bytes order() {
      return current.order();
    }

    @Override
    Optional<Bytes> rest() {
      return current.rest();
    }

    @Override
    State state() {
      return current.state();
    }

    @Override
    byte[] entry() {
      return current.entry();
    }

    @Override
    public void close() {
      current.close();
      current = new InMemory(List.of());
    }
  }

  private static final class InIndex extends OrderCursor {
    private final CollectionCount count;
    private final Holes.Span span;
    private final boolean notesHoles;
    private final boolean isAllLive;
    private final boolean isReversed;
    private final byte[] head;
    private final TableCursor entries;
    private boolean hasBegun;
    private long checkedDeletions;
    private byte[] lastEntry = IndexEntry.ASK_RECORD;

    // Each is null until it is asked for.
    private Bytes order;
    private byte[] entry;

    private InIndex(CollectionCount count, ValueType type, Holes.Span span, boolean isReversed, Budget budget,
        RecordReader reader) {
      var tables = reader.tables();
      this.count = count;
      this.span = span;
      this.notesHoles = reader.isBetweenCommits() && count.isComplete() && type == count.type() && span.to() != null;
      this.isAllLive = count.isAllLive();
      this.isReversed = isReversed;
      this.head = OrderKey.ofCollection(count.collection(), type);
      budget.allowDeleted(reader.allowedDeleted());
      this.entries = tables.iterate(new RowRange(Table.ORDER, OrderKey.of(head, span.from()),
          span.to() == null ? OrderKey.behind(head) : OrderKey.of(head, span.to())), budget);
    }

    @Override
    boolean next() throws RocksDBException {
      boolean resumes = entries.isPaused();
      if (resumes) {
        entries.resume();
      } else if (hasBegun && isReversed) {
        entries.prev();
      } else if (hasBegun) {
        entries.next();
      } else if (isReversed) {
        entries.seekToLast();
      } else {
        entries.seekToFirst();
      }
      var left = order;
      order = null;
      entry = null;
      if (notesHoles && !resumes && (left != null || !hasBegun)) {
        noteHole(left);
      }
      hasBegun = true;
      return entries.isValid();
    }

    @Override
    Optional<Bytes> rest() {
      return entries.isPaused() ? Optional.of(isReversed ? Survey.behind(order()) : order()) : Optional.empty();
    }

    /** @param left the order before the last move; null if that was the first one */
    private void noteHole(Bytes left) {
      long passed = entries.passedDeleted() - checkedDeletions;
      checkedDeletions += passed;
      if (passed >= Holes.MIN_DELETED) {
        var reached = entries.isValid() || entries.isPaused() ? order() : null;
        var low = isReversed ? reached : left;
        var high = isReversed ? left : reached;
        count.onHole(new Holes.Span(low == null ? span.from() : Survey.behind(low), high == null ? span.to() : high),
            passed);
      }
    }

    @Override
    Bytes order() {
      order = order == null ? OrderKey.order(entries.key(), head) : order;
      return order;
    }

    @Override
    State state() {
      return isAllLive ? State.LIVE : IndexEntry.state(entry(), count.deleted());
    }

    @Override
    byte[] entry() {
      entry = entry == null ? entries.value(lastEntry) : entry;
      lastEntry = entry;
      return entry;
    }

    @Override
    public void close() {
      entries.close();
    }
  }
}
