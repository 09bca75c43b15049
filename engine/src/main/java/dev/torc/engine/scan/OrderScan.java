package dev.torc.engine.scan;

import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.storage.element.Summary;
import dev.torc.cluster.storage.element.Survey;
import dev.torc.cluster.version.Element;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * Reads a range of one collection: elements of a sorted set or list in their order, or fields in the order of their
 * expiry. It looks at a limited number of entries. So a page may be short or empty without being the last one.
 */
final class OrderScan {
  private static final int LOOKS = 50_000;
  /** A record is read to list an element, which takes longer than to pass an entry. */
  private static final int LOOKS_FOR_RECORD = 20;

  private final CollectionCount count;
  private final Selected.Range range;
  private final RecordReader reader;
  private final List<Element> listed = new ArrayList<>();
  private long passed;
  private long bytes;
  private int looks;
  /** The first element that exists, also if it is apart. */
  private Bytes outermost;

  OrderScan(CollectionCount count, Selected.Range range, RecordReader reader) {
    this.count = count;
    this.range = range;
    this.reader = reader;
  }

  /** @param sum of all elements that are not apart */
  Survey survey(long sum, List<Bytes> changed) throws RocksDBException {
    var from = range.from().orElse(Bytes.EMPTY);
    var to = range.to().orElse(null);
    if (skipped() > Segments.SIZE && !isOfFields() && range.apart().isEmpty() && count.isAllLive()
        && count.orders() == null) {
      var skip = count.segments().new Skip(count, from, to, range.isReversed(), reader);
      skip.pass(skipped(), LOOKS);
      passed = skip.passed;
      looks = skip.looks;
      from = skip.from;
      to = skip.to;
    }
    Optional<Bytes> next;
    try (var cursor = isOfFields()
        ? OrderCursor.ofExpiring(count, from, to, range.isReversed(), reader)
        : OrderCursor.of(count, from, to, range.isReversed(), reader)) {
      next = read(cursor);
    }
    if (count.isComplete() && count.count() > 0) {
      narrow(from, to, next);
    }
    return new Survey(count.isComplete(), sum, passed, listed, next, changed);
  }

  private long skipped() {
    return range.limit() == 0 ? Long.MAX_VALUE : range.skipped();
  }

  private boolean isOfFields() { return range.type() == ValueType.HASH; }

  /** If the read began at an end of the collection, the next one need not pass the same deleted entries. */
  private void narrow(Bytes from, Bytes to, Optional<Bytes> next) {
    if (range.isReversed()) {
      if (!isOfFields() && (to == null || to.compareTo(count.end()) >= 0)) {
        Optional.ofNullable(outermost).map(Survey::behind).or(() -> next).ifPresent(count::onEnd);
      }
      return;
    }
    var reached = outermost != null ? outermost : next.orElse(to);
    var first = isOfFields() ? BigEndian.of(count.summary().nextExpiryMillis()) : count.first();
    if (from.compareTo(first) > 0 || reached != null && reached.compareTo(first) <= 0) {
      return;
    }
    if (isOfFields() && (reached == null || reached.size() >= Long.BYTES && reached.at(0) >= 0)) {
      count.onNextExpiry(reached == null ? Summary.NO_EXPIRY : BigEndian.read(reached.slice(0, Long.BYTES)));
    } else if (!isOfFields() && reached != null) {
      count.onFirst(reached);
    }
  }

  /** Returns where the next page begins. */
  private Optional<Bytes> read(OrderCursor cursor) throws RocksDBException {
    long skipped = skipped();
    boolean needsNames = !range.apart().isEmpty();
    while (cursor.next()) {
      if (isFull()) {
        return Optional.of(range.isReversed() ? Survey.behind(cursor.order()) : cursor.order());
      }
      looks++;
      var state = cursor.state();
      if (state == OrderCursor.State.LIVE && passed < skipped && outermost != null && !needsNames) {
        passed++;
      } else if (state != OrderCursor.State.DEAD) {
        look(cursor.order(), state == OrderCursor.State.LIVE, passed >= skipped);
      }
    }
    return Optional.empty();
  }

  private boolean isFull() {
    return looks >= LOOKS || reader.hasFilledPage(bytes) || range.limit() > 0 && listed.size() == range.limit();
  }

  /** The record of the element is read only if it belongs to the page, or if the entry does not decide. */
  private void look(Bytes order, boolean isLive, boolean isListed) throws RocksDBException {
    var id = isOfFields()
        ? Element.id(ValueType.HASH, order.slice(Long.BYTES, order.size()))
        : OrderIndex.id(range.type(), order);
    var element = isLive && !isListed ? null : read(id);
    if (element != null && !isAt(order, element)) {
      return;
    }
    outermost = outermost == null ? order : outermost;
    if (Collections.binarySearch(range.apart(), id) >= 0) {
      return;
    }
    if (isListed) {
      listed.add(element);
    } else {
      passed++;
    }
  }

  private boolean isAt(Bytes order, Element element) {
    return element.live(count.deleted(), 0).flatMap(it -> range.order(element.name(), it.content()))
        .filter(order::equals).isPresent();
  }

  private Element read(Bytes id) throws RocksDBException {
    var record = reader.record(count.collection().element(id), Math.min(range.limit(), count.count()));
    looks += LOOKS_FOR_RECORD;
    bytes += id.size() + record.heldBytes();
    return new Element(id, record);
  }
}
