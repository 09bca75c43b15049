package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.Budget;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/** Collects one page of the elements of a collection ({@link Selected.Page}). */
final class ElementPage {
  /** From this size on, a walk over the records is faster than a read of each, unless most of them are tombstones. */
  private static final int LEAST_WALKED = 1_024;
  /** A page by place may read the whole index of so many live elements, to avoid their tombstones. */
  private static final int MAX_SORTED = 4_096;
  /** A page passes so many records for each element that it may list, and at least {@link #LEAST_WALKED}. */
  private static final long LOOKS_FOR_ELEMENT = 16;

  private final Key collection;
  private final Selected.Page page;
  private final RecordReader reader;
  private final List<Element> found = new ArrayList<>();
  private long bytes;
  /** Of the last element that was read. */
  private int lastPlace = -1;

  /** The page ends at the first element behind this place. */
  private int endPlace = Key.LAST_PLACE;

  ElementPage(Key collection, Selected.Page page, RecordReader reader) {
    this.collection = collection;
    this.page = page;
    this.reader = reader;
  }

  /** Takes the live elements of the step's range, and sums them up. */
  StoreAnswer sum(StoreStep.SumElements step, CollectionCount count, boolean hasIndex) throws RocksDBException {
    endPlace = step.range().last();
    int reached = listLive(count, hasIndex);
    return step.answer(found, count.deleted(), reached);
  }

  /** Sorted by id. */
  List<Element> found() {
    found.sort((one, other) -> one.id().compareTo(other.id()));
    return found;
  }

  /** Reads the records of all elements, and takes some. Returns where the page ends. */
  int walk(Predicate<Element> isListed) throws RocksDBException {
    return walk(isListed, ElementScan.budget(ElementScan.LOOKS_FOR_PAGE));
  }

  private int walk(Predicate<Element> isListed, Budget budget) throws RocksDBException {
    budget.allowDeleted(reader.allowedDeleted());
    int reached = ElementScan.walk(collection, page.type(), page.fromPlace(), budget, reader.tables(),
        (key, element) -> {
          if (isListed.test(element)) {
            add(new Element(element.id(), Outlines.of(element.record(), reader.aboveBytes())));
          }
          lastPlace = key.place();
          budget.endIf(isFull());
        });
    return reached < Key.LAST_PLACE && isFull() ? lastPlace : reached;
  }

  private Budget budget() {
    return ElementScan.budget(Math.clamp(LOOKS_FOR_ELEMENT * page.limit(), LEAST_WALKED, ElementScan.LOOKS_FOR_PAGE));
  }

  /**
   * Takes the live elements. Returns where the page ends.
   *
   * @param hasIndex whether the index has the elements of a large collection of this type
   */
  int listLive(CollectionCount count, boolean hasIndex) throws RocksDBException {
    if (Selected.Range.isOrdered(page.type())) {
      var orders = count.orders() == null && isCheaperSorted(count) ? readOrders(count) : count.orders();
      if (orders != null) {
        return listSorted(orders, count);
      }
    } else if (count.orders() != null || (hasIndex && !(count.count() >= LEAST_WALKED && count.isDense()))) {
      return listIndex(count);
    }
    return walk(element -> element.live(count.deleted(), 0).isPresent(), budget());
  }

  /** For a hash or a set, whose index is in the order of places. */
  private int listIndex(CollectionCount count) throws RocksDBException {
    try (var cursor = OrderCursor.of(count, OrderIndex.at(page.fromPlace()), null, false, budget(), reader)) {
      for (boolean isAtEntry = cursor.next(); isAtEntry || cursor.rest().isPresent(); isAtEntry = cursor.next()) {
        int place = OrderIndex.place(cursor.order());
        if (place != lastPlace && isFull()) {
          return lastPlace;
        }
        if (!isAtEntry && place > Math.max(lastPlace, page.fromPlace())) {
          return place - 1;
        }
        lastPlace = place;
        if (isAtEntry && cursor.state() != OrderCursor.State.DEAD) {
          addIfLive(OrderIndex.id(page.type(), cursor.order()), IndexEntry.record(cursor.entry()), count);
        }
      }
    }
    return Key.LAST_PLACE;
  }

  /** Whether a walk would pass more records for this page than the index has entries, and mostly tombstones. */
  private boolean isCheaperSorted(CollectionCount count) {
    return count.count() <= MAX_SORTED && count.isAllLive() && !count.isDense()
        && Math.min(page.limit(), count.count()) * count.records() > count.count() * count.count();
  }

  /** Null if that takes more than one step. */
  private List<Bytes> readOrders(CollectionCount count) throws RocksDBException {
    var orders = OrderCursor.all(count, reader);
    return orders.size() == count.count() ? orders : null;
  }

  private int listSorted(List<Bytes> orders, CollectionCount count) throws RocksDBException {
    var byPlace = new PriorityQueue<>(orders.stream().map(order -> OrderIndex.id(page.type(), order))
        .map(Selected.Range::orderByPlace).filter(order -> OrderIndex.place(order) >= page.fromPlace()).toList());
    for (var order = byPlace.poll(); order != null; order = byPlace.poll()) {
      if (OrderIndex.place(order) != lastPlace && isFull()) {
        return lastPlace;
      }
      lastPlace = OrderIndex.place(order);
      addIfLive(Element.id(page.type(), OrderIndex.nameByPlace(order)), null, count);
    }
    return Key.LAST_PLACE;
  }

  /** @param known null if the record must be read */
  private void addIfLive(Bytes id, StoredRecord known, CollectionCount count) throws RocksDBException {
    var element = new Element(id, known != null ? known : reader.record(collection.element(id), count.count()));
    if (element.live(count.deleted(), 0).isPresent()) {
      add(element);
    }
  }

  private void add(Element element) {
    found.add(element);
    bytes += element.id().size() + element.record().heldBytes();
  }

  boolean isFull() { return lastPlace >= endPlace || found.size() >= page.limit() || reader.hasFilledPage(bytes); }
}
