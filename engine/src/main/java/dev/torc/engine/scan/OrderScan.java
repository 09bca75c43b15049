package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.Budget;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.rocksdb.RocksDBException;

/**
 * Reads a range of one collection with one iterator: elements in the order of the index, or fields in the order of
 * their expiry. It skips and counts by {@link Ranks}, counts expired fields by {@link ExpiryMarks}, and searches by
 * {@link ValueFilters}. It looks at a limited number of entries. So a page may be short or empty without being the last
 * one.
 */
final class OrderScan {
  /** One step passes so many entries, which takes about 5 ms. */
  static final int LOOKS = 12_000;
  /** To read a record takes longer than to pass an entry. */
  static final int LOOKS_FOR_RECORD = 8;
  /** A step backwards costs RocksDB more than one forwards. */
  static final int LOOKS_BACKWARDS = 3;
  /** To open an iterator takes as long as to pass so many entries. */
  private static final int LOOKS_FOR_CURSOR = 32;
  /** Positions are not made to skip or count so few elements. */
  private static final int SHORT_WALK = 256;

  private final CollectionCount count;
  private final Selected.Range range;
  private final List<Element> apart;
  private final RecordReader reader;
  private final List<Element> listed = new ArrayList<>();
  // What is left of the range. The end of the collection is null.
  private Bytes from;
  private Bytes to;
  private long passed;
  private long bytes;
  private Budget budget;
  /** The first element that exists, also if it is apart. */
  private Bytes outermost;
  /** Null unless a search walks where the list has no filter. */
  private ValueFilters.Gap gap;

  /** @param apart the elements that the range leaves out */
  OrderScan(CollectionCount count, Selected.Range range, List<Element> apart, RecordReader reader) {
    this.count = count;
    this.range = range;
    this.apart = apart;
    this.reader = reader;
    this.from = range.from().orElse(Bytes.EMPTY);
    this.to = range.to().orElse(null);
  }

  /**
   * The survey is not counted if the positions or the marks need further steps.
   *
   * @param sum of all elements that are not apart
   */
  Survey survey(long sum, List<Bytes> changed) throws RocksDBException {
    try {
      var next = scan();
      return new Survey(count.isComplete(), sum, passed, listed, next, changed);
    } catch (Ranks.Unfinished later) {
      return new Survey(false, sum, 0, List.of(), Optional.empty(), changed);
    }
  }

  /** Returns where the next page begins. */
  private Optional<Bytes> scan() throws RocksDBException {
    if (range.countsExpired() && count.isComplete()) {
      return countExpired(count.makeMarks());
    }
    if (isOfFields() || !count.isComplete() || count.orders() != null || (to != null && from.compareTo(to) >= 0)) {
      return walk(LOOKS);
    }
    if (range.valueHash().isPresent() && range.type() == ValueType.LIST && apart.isEmpty()
        && count.count() >= ValueFilters.MIN_ITEMS) {
      return search(count.makeFilters());
    }
    boolean hasPositions = count.positions() != null;
    if (range.limit() == 0) {
      if (hasPositions || walk(SHORT_WALK).isPresent()) {
        passAll(new Ranks(count, reader));
      }
      return Optional.empty();
    }
    long jumped = range.skipped() - apart.size();
    return jumped <= (hasPositions ? Positions.SIZE : SHORT_WALK) || jump(jumped) ? walk(LOOKS) : Optional.empty();
  }

  private Optional<Bytes> search(ValueFilters filters) throws RocksDBException {
    budget = new Budget(LOOKS);
    var rest = new Holes.Span(from, to == null || to.compareTo(count.end()) > 0 ? count.end() : to);
    while (rest.from().compareTo(rest.to()) < 0) {
      if (budget.isSpent() || isFull()) {
        return Optional.of(range.isReversed() ? rest.to() : rest.from());
      }
      var part = filters.next(rest, range.isReversed(), range.valueHash().orElseThrow());
      var next = search(part);
      if (next.isPresent()) {
        return next;
      }
      rest = range.isReversed()
          ? new Holes.Span(rest.from(), part.walked().from())
          : new Holes.Span(part.walked().to(), rest.to());
    }
    return Optional.empty();
  }

  private Optional<Bytes> search(ValueFilters.Part part) throws RocksDBException {
    boolean isFirst = passed + part.skipped() == 0 && listed.isEmpty();
    passed += part.skipped();
    gap = part.gap();
    Optional<Bytes> next;
    try (var cursor = OrderCursor.of(count, part.walked().from(), part.walked().to(), range.isReversed(), budget,
        reader)) {
      next = read(cursor);
    }
    budget.spend(LOOKS_FOR_CURSOR);
    if (gap != null && next.isEmpty()) {
      gap.finish();
    }
    if (isFirst) {
      narrow(next.or(() -> Optional.of(range.isReversed() ? part.walked().from() : part.walked().to())));
    }
    return next;
  }

  /** Passes only the fields between the end of the range and that of an earlier count. */
  private Optional<Bytes> countExpired(ExpiryMarks marks) throws RocksDBException {
    if (to.compareTo(marks.countedTo()) < 0) {
      return countBackFrom(marks);
    }
    from = marks.countedTo();
    passed = marks.counted();
    var next = walk(LOOKS);
    marks.onCounted(next.orElse(to), passed);
    if (next.isPresent()) {
      throw new Ranks.Unfinished();
    }
    return next;
  }

  /** The mark stays, or executors with different clocks would take turns to move it. */
  private Optional<Bytes> countBackFrom(ExpiryMarks marks) throws RocksDBException {
    var later = new OrderScan(count,
        new Selected.Range(range.type(), range.to(), Optional.of(marks.countedTo()), false, 0, 0, List.of()), apart,
        reader);
    if (later.walk(LOOKS).isPresent()) {
      return walk(LOOKS);
    }
    passed = marks.counted() - later.passed;
    return Optional.empty();
  }

  private void passAll(Ranks ranks) throws RocksDBException {
    passed = ranks.before(to, false) - ranks.before(from, to == null) - apartBetween(from, to);
  }

  /** Passes so many elements, those that are apart included. False if the range has no further one. */
  private boolean jump(long elements) throws RocksDBException {
    var ranks = new Ranks(count, reader);
    long bounded = Math.min(elements, count.count());
    var reached = ranks
        .orderAt(range.isReversed() ? ranks.before(to, true) - 1 - bounded : ranks.before(from, false) + bounded);
    if (reached == null || !range.includes(reached)) {
      passAll(ranks);
      return false;
    }
    if (range.isReversed()) {
      passed = elements - apartBetween(Survey.behind(reached), to);
      to = Survey.behind(reached);
    } else {
      passed = elements - apartBetween(from, reached);
      from = reached;
    }
    return true;
  }

  private long apartBetween(Bytes low, Bytes high) {
    return apart.isEmpty()
        ? 0
        : apart.stream().flatMap(element -> order(element).stream())
            .filter(order -> low.compareTo(order) <= 0 && (high == null || order.compareTo(high) < 0)).count();
  }

  private Optional<Bytes> walk(int maxLooks) throws RocksDBException {
    Optional<Bytes> next;
    budget = new Budget(maxLooks);
    try (var cursor = isOfFields()
        ? OrderCursor.ofExpiring(count, from, to, range.isReversed(), budget, reader)
        : OrderCursor.of(count, from, to, range.isReversed(), budget, reader)) {
      next = read(cursor);
    }
    if (count.isComplete() && count.count() > 0) {
      narrow(next);
    }
    return next;
  }

  private boolean isOfFields() { return range.isOfExpiries(); }

  /** If the read began at an end of the collection, the next one need not pass the same deleted entries. */
  private void narrow(Optional<Bytes> next) {
    if (range.isReversed()) {
      if (!isOfFields() && (to == null || to.compareTo(count.end()) >= 0)) {
        Optional.ofNullable(outermost).map(Survey::behind).or(() -> next).ifPresent(count::onEnd);
      }
      return;
    }
    var reached = outermost != null ? outermost : next.orElse(to);
    var first = isOfFields() ? count.firstExpiring() : count.first();
    if (from.compareTo(first) > 0 || reached != null && reached.compareTo(first) <= 0) {
      return;
    }
    if (isOfFields() && reached == null) {
      count.onNextExpiry(Summary.NO_EXPIRY);
    } else if (isOfFields() && reached.size() >= Long.BYTES && reached.at(0) >= 0) {
      count.onNextExpiry(BigEndian.read(reached.slice(0, Long.BYTES)));
      count.makeMarks().onFirst(reached);
    } else if (!isOfFields() && reached != null) {
      count.onFirst(reached);
    }
  }

  private Optional<Bytes> read(OrderCursor cursor) throws RocksDBException {
    long skipped = range.limit() == 0 ? Long.MAX_VALUE : range.skipped();
    var sought = range.valueHash();
    while (cursor.next()) {
      if (isFull()) {
        return Optional.of(range.isReversed() ? Survey.behind(cursor.order()) : cursor.order());
      }
      budget.spend(range.isReversed() ? LOOKS_BACKWARDS - 1 : 0);
      var state = cursor.state();
      var hash = sought.isEmpty() ? sought : IndexEntry.valueHash(cursor.entry());
      boolean mayBeListed = passed >= skipped && (hash.isEmpty() || hash.equals(sought));
      if (state == OrderCursor.State.LIVE && !mayBeListed && outermost != null && apart.isEmpty()) {
        passed++;
        filter(cursor, hash, null);
      } else if (state != OrderCursor.State.DEAD) {
        look(cursor, state == OrderCursor.State.LIVE, mayBeListed, hash);
      }
    }
    return cursor.rest();
  }

  private boolean isFull() {
    return reader.hasFilledPage(bytes) || (range.limit() > 0 && listed.size() == range.limit());
  }

  /**
   * The element gets a record only if it may belong to the page, or if the entry does not decide.
   *
   * @param hash of the value, if the entry has it and the range is a search
   */
  private void look(OrderCursor cursor, boolean isLive, boolean mayBeListed, OptionalLong hash)
      throws RocksDBException {
    var order = cursor.order();
    var id = isOfFields()
        ? Element.id(ValueType.HASH, order.slice(Long.BYTES, order.size()))
        : OrderIndex.id(range.type(), order);
    var known = isLive && mayBeListed ? IndexEntry.record(cursor.entry()) : null;
    var element = isLive && !mayBeListed ? null : element(id, known);
    if (element != null && known == null && order(element).filter(order::equals).isEmpty()) {
      return;
    }
    outermost = outermost == null ? order : outermost;
    if (Collections.binarySearch(range.apart(), id) >= 0) {
      return;
    }
    filter(cursor, hash, element);
    if (mayBeListed && range.matches(element, count.deleted())) {
      listed.add(element);
    } else {
      passed++;
    }
  }

  /** @param item may be null if its entry has the hash */
  private void filter(OrderCursor cursor, OptionalLong hash, Element item) {
    if (gap != null) {
      gap.add(cursor,
          hash.isPresent()
              ? hash
              : ValueFilters.hashOf(item.live(count.deleted(), 0).orElseThrow().content().payload()));
    }
  }

  /** Empty if the element is not live. */
  private Optional<Bytes> order(Element element) {
    return element.live(count.deleted(), 0).flatMap(it -> range.order(element.name(), it.content()));
  }

  /** @param known null if the record must be read */
  private Element element(Bytes id, StoredRecord known) throws RocksDBException {
    long among = range.valueHash().isPresent() ? count.count() : Math.min(range.limit(), count.count());
    var record = known != null ? known : reader.record(count.collection().element(id), among);
    budget.spend(LOOKS_FOR_RECORD);
    bytes += id.size() + record.heldBytes();
    return new Element(id, record);
  }
}
