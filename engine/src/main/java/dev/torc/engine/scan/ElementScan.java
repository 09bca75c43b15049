package dev.torc.engine.scan;

import dev.torc.cluster.ring.Key;
import dev.torc.cluster.storage.ScanPoint;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreAnswer.HeldRange;
import dev.torc.cluster.storage.StoreStep.FetchPage;
import dev.torc.cluster.storage.StoreStep.FetchRange;
import dev.torc.cluster.storage.Survey;
import dev.torc.cluster.time.Moment;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.cluster.wire.RecordCodec;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * Reads the committed elements of one collection. They are next to each other on the disk. Between them are those of
 * other collections, if their positions begin with the same bits.
 */
public final class ElementScan {
  /** How many elements are counted for one answer, if it needs their number. */
  static final int LOOKS = 5_000;
  /** The same if the answer is a list. */
  private static final int LOOKS_BESIDE_LIST = 200;
  /** How many records are read for a page. Many may belong to deleted elements. */
  private static final int LOOKS_FOR_PAGE = 10_000;

  private ElementScan() {}

  /** Whether there is any record of an element, also of a deleted one. */
  public static boolean any(Key collection, Tables tables) throws RocksDBException {
    try (var records = elements(collection, tables)) {
      for (records.seek(new ScanPoint(collection.slot(), collection.firstElement())); records.isValid(); records
          .next()) {
        var key = records.key();
        if (key.isElement() && key.isElementOf(collection)) {
          return true;
        }
      }
      records.status();
      return false;
    }
  }

  /** Counts more elements of a collection, at least those of one place. */
  static void count(CollectionCount count, int looks, Tables tables) throws RocksDBException {
    var collection = count.collection();
    long first = collection.firstElement();
    long last = -1;
    int looked = 0;
    try (var records = elements(collection, tables)) {
      for (records.seek(new ScanPoint(collection.slot(), first + count.nextPlace())); records.isValid(); records
          .next()) {
        if (records.position() != last && looked >= looks) {
          count.onCounted((int) (last - first));
          return;
        }
        looked++;
        last = records.position();
        var key = records.key();
        if (key.isElement() && key.isElementOf(collection)) {
          count.add(key, RecordCodec.decode(records.value()), 1);
        }
      }
      records.status();
      count.onCounted(Key.LAST_PLACE);
    }
  }

  /** The record of the key with a survey of its elements. */
  static HeldRange range(FetchRange fetch, CollectionCounts counts, RecordCache cache, Moment now, Tables tables)
      throws RocksDBException {
    var range = fetch.range();
    var own = record(fetch.key(), cache, tables);
    var deleted = own.deleted(0);
    var apart = new ArrayList<Element>(range.apart().size());
    for (var id : range.apart()) {
      apart.add(new Element(id, record(fetch.key().element(id), cache, tables)));
    }
    var count = counts.of(fetch.key(), range.type(), deleted, range.limit() > 0 && range.skipped() == 0
        ? LOOKS_BESIDE_LIST
        : LOOKS, tables);
    long elements = count.count();
    long sum = count.sum();
    for (var element : apart) {
      sum ^= Survey.hash(fetch.key().element(element.id()), element.record(), deleted);
      elements -= element.live(deleted, 0).isPresent() ? 1 : 0;
    }
    var changed = counts.changed(fetch.key(), range.type(), range.apart(), now.steadyMillis());
    var others = range.isWhole() || !count.isComplete() && range.needsSum()
        ? new Survey(count.isComplete(), sum, elements, List.of(), Optional.empty(), changed)
        : new OrderScan(count, range, deleted, now.wallMillis(), cache, tables).survey(sum, changed);
    return new HeldRange(own.withElements(apart), others);
  }

  static StoredRecord record(Key key, Tables tables) throws RocksDBException {
    var found = tables.record(DiskKey.of(key));
    return found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
  }

  static StoredRecord record(Key key, RecordCache cache, Tables tables) throws RocksDBException {
    var cached = cache.record(key);
    if (cached != null) {
      return cached;
    }
    var found = tables.record(DiskKey.of(key));
    if (found == null) {
      return StoredRecord.EMPTY;
    }
    var record = RecordCodec.decode(found);
    cache.putRecord(key, found);
    return record;
  }

  /** The record of the key with a page of its elements, without those that a deletion of the whole key has removed. */
  static StoreAnswer page(FetchPage fetch, RecordCache cache, Tables tables) throws RocksDBException {
    var own = record(fetch.key(), cache, tables);
    var cached = cache.page(fetch, own);
    if (cached != null) {
      return cached;
    }
    var deleted = own.deleted(0);
    var page = fetch.page();
    var found = new ArrayList<Element>();
    int lastPlace = list(fetch, deleted, tables, found);
    found.sort(Comparator.comparing(Element::id));
    if (page.fromPlace() == 0 && lastPlace == Key.LAST_PLACE) {
      cache.putElements(fetch.key(), page.type(), deleted, found);
    }
    return fetch.answer(own, found, lastPlace);
  }

  /** Returns where the page ends. */
  private static int list(FetchPage fetch, VersionVector deleted, Tables tables, List<Element> found)
      throws RocksDBException {
    long first = fetch.key().firstElement();
    long last = -1;
    long bytes = 0;
    int looks = 0;
    try (var records = elements(fetch.key(), tables)) {
      for (records.seek(new ScanPoint(fetch.key().slot(), first + fetch.page().fromPlace())); records.isValid(); records
          .next()) {
        if (records.position() != last && (found.size() >= fetch.page().limit() || bytes >= Selected.Page.MAX_BYTES
            || looks >= LOOKS_FOR_PAGE)) {
          return (int) (last - first);
        }
        looks++;
        last = records.position();
        var key = records.key();
        var id = key.isElement() && key.isElementOf(fetch.key()) ? key.elementId() : null;
        if (id != null && fetch.page().includes(id)) {
          var value = records.value();
          var record = RecordCodec.decode(value);
          if (!deleted.covers(record.version())) {
            bytes += key.bytes().size() + value.length;
            found.add(new Element(id, record));
          }
        }
      }
      records.status();
      return Key.LAST_PLACE;
    }
  }

  private static KeyCursor elements(Key collection, Tables tables) {
    long end = collection.firstElement() + Key.LAST_PLACE + 1;
    return tables.others(Table.RECORDS, end > Key.LAST_POSITION
        ? new ScanPoint(collection.slot() + 1, 0)
        : new ScanPoint(collection.slot(), end));
  }
}
