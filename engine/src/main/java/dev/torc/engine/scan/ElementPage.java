package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/** Collects one page of the elements of a collection ({@link Selected.Page}). */
final class ElementPage {
  /** From this size on, a walk over the records is faster than a read of each, unless most of them are tombstones. */
  private static final int LEAST_WALKED = 1_024;

  private final Key collection;
  private final Selected.Page page;
  private final RecordReader reader;
  private final List<Element> found = new ArrayList<>();
  private long bytes;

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
    int lastPlace = listLive(count, hasIndex);
    return step.answer(found, count.deleted(), lastPlace);
  }

  /** Sorted by id. */
  List<Element> found() {
    found.sort(Comparator.comparing(Element::id));
    return found;
  }

  /** Reads the records of all elements, and takes some. Returns where the page ends. */
  int walk(Predicate<Element> isListed) throws RocksDBException {
    return ElementScan.walk(collection, page.type(), page.fromPlace(), ElementScan.LOOKS_FOR_PAGE, reader.tables(),
        (key, element) -> {
          if (isListed.test(element)) {
            add(new Element(element.id(), Outlines.of(element.record(), reader.aboveBytes())));
          }
          return !isFull(key.place());
        });
  }

  /**
   * Takes the live elements. Returns where the page ends.
   *
   * @param hasIndex whether the index has the elements of a large collection of this type
   */
  int listLive(CollectionCount count, boolean hasIndex) throws RocksDBException {
    boolean isByPlace = !Selected.Range.isOrdered(page.type());
    if (count.orders() != null && !isByPlace) {
      return listByPlace(count);
    }
    if (count.orders() == null && (!isByPlace || !hasIndex || count.count() >= LEAST_WALKED && count.isDense())) {
      return walk(element -> element.live(count.deleted(), 0).isPresent());
    }
    int last = -1;
    int looks = 0;
    try (var cursor = OrderCursor.of(count, OrderIndex.at(page.fromPlace()), null, false, reader)) {
      while (cursor.next()) {
        var order = cursor.order();
        if (OrderIndex.place(order) != last && (isFull(last) || looks >= ElementScan.LOOKS_FOR_PAGE)) {
          return last;
        }
        looks++;
        last = OrderIndex.place(order);
        if (cursor.state() != OrderCursor.State.DEAD) {
          addIfLive(OrderIndex.id(page.type(), order), IndexEntry.record(cursor.entry()), count);
        }
      }
    }
    return Key.LAST_PLACE;
  }

  /** For a small sorted set or list. */
  private int listByPlace(CollectionCount count) throws RocksDBException {
    int last = -1;
    for (var id : count.orders().stream().map(order -> OrderIndex.id(page.type(), order)).filter(page::includes)
        .sorted(Comparator.comparingInt(Key::place)).toList()) {
      if (Key.place(id) != last && isFull(last)) {
        return last;
      }
      last = Key.place(id);
      addIfLive(id, null, count);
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

  private boolean isFull(int place) {
    return place >= endPlace || found.size() >= page.limit() || reader.hasFilledPage(bytes);
  }
}
