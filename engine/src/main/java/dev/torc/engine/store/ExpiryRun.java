package dev.torc.engine.store;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.reaping.ExpiryTimes;
import dev.torc.cluster.storage.ExpiryListener;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ElementScan;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.Visit;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/**
 * Handles the entries of the {@link ExpiryIndex} that are due, in one commit. An expired string becomes a tombstone. An
 * expired collection or field is only reported, and gets a later entry, until a batch has deleted it. A {@link Visit}
 * counts or drops a limited number of elements.
 */
final class ExpiryRun {
  /** The limit of a sweep is in values. An element that is dropped costs less than one of them. */
  private static final int ELEMENTS_FOR_VALUE = 8;
  /** What a visit costs before its first element, in elements. */
  private static final int ELEMENTS_FOR_VISIT = 8;

  private final ExpiryIndex expiry;
  private final CollectionCounts collections;
  private final StepRun run;
  private final StoreMeters meters;
  /** The keys that wait for a batch, with the time of their expiry. */
  private final Map<Key, Long> overdue = new LinkedHashMap<>();
  private int elementsLeft;

  ExpiryRun(ExpiryIndex expiry, CollectionCounts collections, StepRun run, StoreMeters meters) {
    this.expiry = expiry;
    this.collections = collections;
    this.run = run;
    this.meters = meters;
  }

  /** Returns how many entries it looked at; the limit if more work is due. */
  int sweep(Tables tables, int limit, Moment now, ExpiryListener listener) throws RocksDBException {
    var due = expiry.takeDue(tables, limit, now.wallMillis());
    if (due.isEmpty()) {
      return 0;
    }
    run.clear();
    overdue.clear();
    elementsLeft = (int) Math.min(Integer.MAX_VALUE, (long) ELEMENTS_FOR_VALUE * limit);
    var done = new ArrayList<ExpiryIndex.Due>(due.size());
    for (var entry : due) {
      var visit = Visit.of(entry.key());
      if (visit.isPresent() ? visit(visit.get(), now, tables) : expire(entry, now.wallMillis(), tables)) {
        done.add(entry);
      } else {
        expiry.giveBack(entry);
      }
    }
    boolean hasRoom = run.records().hasRoom();
    if (!run.commit(tables, done)) {
      expiry.forget();
      return 0;
    }
    report(now.wallMillis(), listener);
    run.records().keepHot();
    return elementsLeft <= 0 || !hasRoom ? limit : due.size();
  }

  /** False if the key is left to the next sweep. */
  private boolean expire(ExpiryIndex.Due due, long wallMillis, Tables tables) {
    var key = due.key();
    var record = run.records().hasRoom() ? run.records().get(key, isEnough(key, wallMillis), tables) : null;
    var root = record != null && key.isElement()
        ? run.records().get(key.collection(), WorkingSet.ANY_OUTLINE, tables)
        : record;
    if (record == null || record.now == null || root.now == null) {
      return false;
    }
    if (!key.isElement()) {
      record.now = record.now.collapseExpiredStrings(wallMillis);
    }
    var since = key.isElement()
        ? record.now.fieldExpiredAt(root.now, wallMillis)
        : root.now.collectionExpiredAt(wallMillis);
    long later = expiry.nextLookMillis(due, record.now, wallMillis);
    if (later > wallMillis && collections.isStored()) {
      expiry.plan(key, later);
    } else if (since.isPresent()) {
      overdue.merge(root.id, since.getAsLong(), Math::min);
      expiry.plan(key, ExpiryTimes.nextReportMillis(since.getAsLong(), wallMillis));
    }
    return true;
  }

  /** A value that stays beside an expired one is written again. */
  private static Predicate<StoredRecord> isEnough(Key key, long wallMillis) {
    return outline -> {
      var after = key.isElement() ? outline : outline.collapseExpiredStrings(wallMillis);
      return after.equals(outline) || Outlines.isWhole(after);
    };
  }

  /** False if the visit is left to the next sweep. */
  private boolean visit(Visit visit, Moment now, Tables tables) throws RocksDBException {
    var records = run.records();
    var root = elementsLeft > 0 && records.hasRoom()
        ? records.get(visit.collection(), WorkingSet.ANY_OUTLINE, tables).now
        : null;
    if (root == null) {
      return false;
    }
    int looks = elementsLeft;
    elementsLeft -= ELEMENTS_FOR_VISIT;
    if (!collections.count(visit.collection(), visit.type(), root, looks, tables)) {
      elementsLeft = 0;
      visit.planNow(expiry, now);
    } else if (visit.type() == ValueType.STREAM && dropsTrimmed(visit.collection(), root, looks, tables)) {
      visit.planNow(expiry, now);
    } else if (collections.hasUnseenValues(visit.collection(), visit.type(), tables)) {
      int last = ElementScan.walk(visit.collection(), visit.type(), visit.fromPlace(), looks, tables,
          (key, element) -> {
            elementsLeft--;
            if (element.record().isDroppedBy(root)) {
              records.getKnown(key, element.record()).now = StoredRecord.EMPTY;
            }
            return true;
          });
      if (last < Key.LAST_PLACE) {
        elementsLeft = 0;
        new Visit(visit.collection(), visit.type(), last + 1).planNow(expiry, now);
      }
    }
    return true;
  }

  /**
   * The index has them, so the other entries of a long stream are not read. False if it has none. A walk finds those
   * for which the run had no room.
   */
  private boolean dropsTrimmed(Key stream, StoredRecord root, int looks, Tables tables) throws RocksDBException {
    var ids = collections.hasUnseenValues(stream, ValueType.STREAM, tables)
        ? collections.trimmed(stream, looks, tables)
        : List.<Bytes>of();
    CollectionCommit.drop(stream, ids, root, tables, run.records());
    elementsLeft = ids.isEmpty() ? elementsLeft : 0;
    return !ids.isEmpty();
  }

  private void report(long wallMillis, ExpiryListener listener) {
    for (var record : run.records().all()) {
      if (record.isChanged() && !record.id.isElement()) {
        meters.expired.increment();
        record.before.expiredAt(wallMillis).ifPresent(millis -> listener.onCollapsed(record.id, millis));
      }
    }
    overdue.forEach(listener::onOverdue);
  }
}
