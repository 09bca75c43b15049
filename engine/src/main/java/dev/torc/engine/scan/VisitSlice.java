package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.Budget;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * One slice of the search of a {@link Visit}. It ends as soon as the count has no unseen value left.
 *
 * <p>
 * If few records have such a value, it searches the index, which has no tombstones. Otherwise a walk over the records
 * is faster. That walk also finds the values of a collection that was too small for the index.
 */
final class VisitSlice {
  /** A read of one record takes as long as a walk over so many. */
  private static final int ROWS_FOR_READ = 4;
  /** One slice walks over so many. */
  private static final int FEW_RECORDS = 128;

  private final CollectionCount count;
  private final Budget budget;
  private final Visit.Dropper dropper;
  private final RecordReader reader;
  private long unseenValues;

  /** The count must be complete. */
  VisitSlice(CollectionCount count, Budget budget, Visit.Dropper dropper, RecordReader reader) {
    this.count = count;
    this.budget = budget;
    this.dropper = dropper;
    this.reader = reader;
    this.unseenValues = count.unseenValues();
  }

  /** Returns what is left of the visit. */
  Optional<Visit> perform(Visit visit) throws RocksDBException {
    if (unseenValues == 0) {
      return Optional.empty();
    }
    var rest = visit.fromOrder().isPresent() && count.records() > FEW_RECORDS + ROWS_FOR_READ * unseenValues
        ? searchIndex(visit)
        : searchRecords(visit.fromPlace() == 0 ? visit.anew() : visit);
    return unseenValues == 0 ? Optional.empty() : rest;
  }

  private Optional<Visit> searchIndex(Visit visit) throws RocksDBException {
    try (var cursor = OrderCursor.ofIndex(count, visit.fromOrder().orElseThrow(), budget, reader)) {
      while (unseenValues > 0 && cursor.next()) {
        if (cursor.state() != OrderCursor.State.LIVE) {
          drop(count.collection().element(OrderIndex.id(count.type(), cursor.order())), null);
        }
      }
      return cursor.rest().map(visit::inIndex)
          .or(() -> Optional.of(visit.isRepeated() ? visit.anew() : visit.inRecords(0)));
    }
  }

  private Optional<Visit> searchRecords(Visit visit) throws RocksDBException {
    int last = ElementScan.walk(count.collection(), count.type(), visit.fromPlace(), budget, reader.tables(),
        (key, element) -> drop(key, element.record()));
    if (last < Key.LAST_PLACE) {
      return Optional.of(visit.inRecords(last + 1));
    }
    return visit.isRepeated() ? Optional.of(visit.anew()) : Optional.empty();
  }

  private void drop(Key element, StoredRecord record) throws RocksDBException {
    unseenValues -= dropper.drops(element, record) ? 1 : 0;
  }
}
