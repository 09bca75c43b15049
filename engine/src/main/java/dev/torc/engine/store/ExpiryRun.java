package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ExpiryListener;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.repair.reaping.ExpiryTimes;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.ElementScan;
import dev.torc.engine.scan.ExpiryIndex;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.scan.Visit;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
  /** A record that cannot be read waits so long, behind the other entries. */
  private static final long UNREADABLE_MILLIS = 2_000;

  private final ExpiryIndex expiry;
  private final CollectionCounts collections;
  private final StepRun run;
  private final StoreMeters meters;
  /** The keys that wait for a batch, with the time of their expiry. */
  private final Map<Key, Long> overdue = new LinkedHashMap<>();
  private int elements;
  /** Of all visits of the sweep. */
  private Budget budget;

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
      return expiry.isDue(now.wallMillis()) ? limit : 0;
    }
    run.clear();
    overdue.clear();
    elements = (int) Math.min(Integer.MAX_VALUE, (long) ELEMENTS_FOR_VALUE * limit);
    budget = ElementScan.budget(elements);
    var done = new ArrayList<ExpiryIndex.Due>(due.size());
    for (var entry : due) {
      var visit = Visit.of(entry);
      if (visit.isPresent() ? visit(visit.get(), entry, now, tables) : expire(entry, now.wallMillis(), tables)) {
        done.add(entry);
      } else {
        expiry.giveBack(entry);
      }
    }
    boolean isCutShort = budget.isSpent() || !run.records().hasRoom();
    if (!run.commit(tables, done)) {
      expiry.forget();
      return 0;
    }
    report(now.wallMillis(), listener);
    run.records().keepHot();
    return isCutShort || (done.size() == due.size() && expiry.isDue(now.wallMillis())) ? limit : due.size();
  }

  /** False if the key is left to the next sweep. */
  private boolean expire(ExpiryIndex.Due due, long wallMillis, Tables tables) {
    var key = due.key();
    var record = run.records().hasRoom() ? run.records().get(key, isEnough(key, wallMillis), tables) : null;
    var root = record != null && key.isElement()
        ? run.records().get(key.collection(), WorkingSet.ANY_OUTLINE, tables)
        : record;
    if (record == null) {
      return false;
    }
    if (record.now == null || root.now == null) {
      expiry.plan(key, wallMillis + UNREADABLE_MILLIS);
      return true;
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

  /** False if the visit is left to the next sweep. Its rest waits behind all entries that are due now. */
  private boolean visit(Visit stored, ExpiryIndex.Due entry, Moment now, Tables tables) throws RocksDBException {
    if (budget.isSpent() || !run.records().hasRoom()) {
      return false;
    }
    var root = run.records().get(stored.collection(), WorkingSet.ANY_OUTLINE, tables).now;
    var visit = expiry.visits().take(stored, entry.atMillis());
    if (visit.isPresent() && root == null) {
      expiry.visits().planSoon(visit.get(), now);
    } else if (visit.isPresent()) {
      var rest = collections.visit(visit.get(), root, elements, budget,
          (element, record) -> drop(element, record, root, tables), tables);
      budget.spend(ELEMENTS_FOR_VISIT);
      if (rest.isPresent() && visit.get().isRepeated() && rest.get().equals(stored.anew())) {
        expiry.visits().planSoon(rest.get(), now);
      } else if (rest.isPresent()) {
        expiry.visits().planNow(rest.get(), now);
      }
    }
    return true;
  }

  private boolean drop(Key key, StoredRecord known, StoredRecord root, Tables tables) throws RocksDBException {
    if (known != null && !known.isDroppedBy(root)) {
      return false;
    }
    var records = run.records();
    var element = known == null ? CollectionCommit.read(key, tables, records) : records.getKnown(key, known);
    budget.endIf(!records.hasRoom());
    boolean isDropped = element.now.isDroppedBy(root);
    element.now = isDropped ? StoredRecord.EMPTY : element.now;
    return isDropped;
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
