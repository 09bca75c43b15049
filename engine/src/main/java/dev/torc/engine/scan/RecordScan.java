package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.StoreAnswer.Page;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.StoreStep.Scan;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.ShortPage;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * One page of a scan over the committed keys of all shards. A page looks at a limited number of records and bytes. It
 * ends only between two positions, because the cursor cannot separate the keys of one position.
 */
final class RecordScan {
  private static final int MAX_LOOKS = 1_000;
  private static final long MAX_BYTES = 8 << 20;
  /** After so many records of other databases, two seeks are cheaper than further steps. */
  private static final int FOREIGN_LOOKS = 4;

  private final Scan scan;
  private final long wallMillis;
  private final List<Key> keys = new ArrayList<>();
  private int looks;
  private long bytes;
  private ScanPoint last;

  private RecordScan(Scan scan, long wallMillis) {
    this.scan = scan;
    this.wallMillis = wallMillis;
  }

  /** Only background work scans the elements. */
  static Page page(Scan scan, long wallMillis, Tables tables) throws RocksDBException {
    if (scan.database() == StoreStep.ELEMENTS) {
      return ShortPage.read(tables, scan.from(), ScanPoint.END, false,
          (records, next) -> new RecordScan(scan, wallMillis).page(records, null, next));
    }
    boolean hasIndex = OtherKeys.has(scan.database()) && tables.summarized().isAllDone();
    try (var records = tables.keys(Table.RECORDS, scan);
        var index = hasIndex ? new OtherKeys(scan.database(), tables) : null) {
      return new RecordScan(scan, wallMillis).page(records, index, ScanPoint.END);
    }
  }

  private Page page(KeyCursor records, OtherKeys index, ScanPoint next) throws RocksDBException {
    boolean sought = false;
    for (var range : scan.ranges()) {
      if (range.to() < scan.from().slot()) {
        continue;
      }
      var start = start(range);
      if (!sought || records.isValid() && records.slot() < range.from()) {
        if (isFull()) {
          return new Page(keys, start);
        }
        records.seek(start);
        looks++;
        sought = true;
      }
      var stop = readRange(records, range, index);
      if (stop != null) {
        return new Page(keys, stop);
      }
    }
    return new Page(keys, next);
  }

  /**
   * Null if the range is complete.
   *
   * @param index null if there is none
   */
  private ScanPoint readRange(KeyCursor records, SlotRange range, OtherKeys index) throws RocksDBException {
    int foreign = 0;
    while (records.isValid() && records.slot() <= range.to()) {
      var here = records.point();
      if (isFull() && !here.equals(last)) {
        return here;
      }
      if (index != null && foreign >= FOREIGN_LOOKS && !here.equals(last)) {
        foreign = 0;
        records.seek(index.ceiling(here));
      } else {
        last = here;
        foreign = look(records) ? 0 : foreign + 1;
        records.next();
      }
    }
    return null;
  }

  /** Returns whether the record belongs to the scan. */
  private boolean look(KeyCursor records) throws RocksDBException {
    looks++;
    var key = records.key();
    if (!scan.includes(key.database())) {
      return false;
    }
    var value = records.value();
    bytes += key.bytes().size() + value.length;
    if (scan.lists(RecordCodec.decode(value), wallMillis)) {
      keys.add(key);
    }
    return true;
  }

  private boolean isFull() { return keys.size() >= scan.limit() || looks >= MAX_LOOKS || bytes >= MAX_BYTES; }

  private ScanPoint start(SlotRange range) {
    var first = new ScanPoint(range.from(), 0);
    return first.compareTo(scan.from()) > 0 ? first : scan.from();
  }
}
