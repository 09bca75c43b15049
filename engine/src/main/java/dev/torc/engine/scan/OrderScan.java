package dev.torc.engine.scan;

import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.storage.Survey;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.VersionVector;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads elements of one sorted set or list in their order, from the {@link OrderIndex}. It looks at a limited number of
 * entries. So a page may be short or empty without being the last one.
 */
final class OrderScan {
  private static final int LOOKS = 20_000;
  /** A record is read to list an element, which takes longer than to pass an entry. */
  private static final int LOOKS_FOR_RECORD = 10;

  private final CollectionCount count;
  private final Selected.Range range;
  private final VersionVector deleted;
  private final long wallMillis;
  private final RecordCache cache;
  private final Tables tables;
  private final TreeSet<Bytes> apart;
  private final byte[] head;
  private final List<Element> listed = new ArrayList<>();
  private long passed;
  private long bytes;
  private int looks;
  /** The first element that exists, also if it is apart. */
  private Bytes outermost;

  /** @param deleted by the record of the key */
  OrderScan(CollectionCount count, Selected.Range range, VersionVector deleted, long wallMillis, RecordCache cache,
      Tables tables) {
    this.count = count;
    this.range = range;
    this.deleted = deleted;
    this.wallMillis = wallMillis;
    this.cache = cache;
    this.tables = tables;
    this.apart = new TreeSet<>(range.apart());
    this.head = OrderKey.ofCollection(count.collection(), range.type());
  }

  /** @param sum of all elements that are not apart */
  Survey survey(long sum, List<Bytes> changed) throws RocksDBException {
    var next = tables.has(Table.ORDER) && !(count.isComplete() && count.first() == null)
        ? read()
        : Optional.<Bytes>empty();
    return new Survey(count.isComplete(), sum, passed, listed, next, changed);
  }

  /** Returns where the next page begins. */
  private Optional<Bytes> read() throws RocksDBException {
    var from = OrderKey.of(head, range.from().orElse(Bytes.EMPTY));
    var to = range.to().map(order -> OrderKey.of(head, order)).orElseGet(() -> OrderKey.behind(head));
    boolean isFromFirst = false;
    boolean isFromLast = false;
    if (count.isComplete()) {
      var first = OrderKey.of(head, count.first());
      var behindLast = OrderKey.of(head, Survey.behind(count.last()));
      isFromFirst = Arrays.compareUnsigned(from, first) <= 0;
      isFromLast = Arrays.compareUnsigned(to, behindLast) >= 0;
      from = isFromFirst ? first : from;
      to = isFromLast ? behindLast : to;
    }
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return Optional.empty();
    }
    var next = read(from, to);
    var reached = outermost == null ? next.orElse(null) : outermost;
    if (reached != null && !range.isReversed() && isFromFirst) {
      count.onFirst(reached);
    } else if (reached != null && range.isReversed() && isFromLast) {
      count.onLast(reached);
    }
    return next;
  }

  /**
   * Reads the entries between two keys. Deleted entries outside them are not touched: to pass 100,000 of them takes
   * RocksDB 13 ms.
   */
  private Optional<Bytes> read(byte[] from, byte[] to) throws RocksDBException {
    try (var lower = new Slice(from);
        var upper = new Slice(to);
        var options = new ReadOptions().setVerifyChecksums(true).setIterateLowerBound(lower)
            .setIterateUpperBound(upper);
        var entries = tables.iterate(Table.ORDER, options)) {
      for (begin(entries); entries.isValid(); advance(entries)) {
        if (isFull()) {
          var order = OrderKey.order(entries.key(), head);
          return Optional.of(range.isReversed() ? Survey.behind(order) : order);
        }
        looks++;
        var entry = entries.value();
        if (isPassed(entry)) {
          passed++;
        } else {
          look(OrderKey.order(entries.key(), head), entry);
        }
      }
      entries.status();
      return Optional.empty();
    }
  }

  private void begin(RocksIterator entries) {
    if (range.isReversed()) {
      entries.seekToLast();
    } else {
      entries.seekToFirst();
    }
  }

  private void advance(RocksIterator entries) {
    if (range.isReversed()) {
      entries.prev();
    } else {
      entries.next();
    }
  }

  private boolean isFull() {
    return looks >= LOOKS || bytes >= Selected.Page.MAX_BYTES || range.limit() > 0 && listed.size() == range.limit();
  }

  /**
   * Whether the element exists, and comes before the page. Then its name is not needed, which saves half of the time.
   */
  private boolean isPassed(byte[] entry) {
    return outermost != null && apart.isEmpty() && entry.length > 0 && (range.limit() == 0 || passed < range.skipped())
        && !OrderIndex.isDeleted(entry, deleted);
  }

  /** The record of the element is read only if it belongs to the page, or if the entry does not decide. */
  private void look(Bytes order, byte[] entry) throws RocksDBException {
    boolean isDecided = entry.length > 0;
    if (isDecided && OrderIndex.isDeleted(entry, deleted)) {
      return;
    }
    boolean isListed = range.limit() > 0 && passed >= range.skipped();
    var id = isDecided && apart.isEmpty() && !isListed
        ? null
        : Element.id(range.type(), Element.name(range.type(), order));
    var element = isDecided && !isListed ? null : read(id);
    if (element != null && !isAt(order, element)) {
      return;
    }
    outermost = outermost == null ? order : outermost;
    if (id != null && apart.contains(id)) {
      return;
    }
    if (isListed) {
      listed.add(element);
    } else {
      passed++;
    }
  }

  private boolean isAt(Bytes order, Element element) {
    return element.live(deleted, wallMillis)
        .filter(it -> Element.order(range.type(), element.name(), it.content().value()).equals(order)).isPresent();
  }

  private Element read(Bytes id) throws RocksDBException {
    var key = count.collection().element(id);
    var record = range.limit() <= RecordCache.MOST_ELEMENTS
        ? ElementScan.record(key, cache, tables)
        : ElementScan.record(key, tables);
    looks += LOOKS_FOR_RECORD;
    bytes += id.size() + record.valueBytes();
    return new Element(id, record);
  }
}
