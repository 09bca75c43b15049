package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.ReapStep;
import dev.torc.cluster.storage.StoreAnswer.Page;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * One page of deleted keys that are old enough to be reaped. In each slot the entries are sorted by age, so the scan
 * skips all younger ones with one seek.
 *
 * <p>
 * A scan covers a limited number of slots at a time. RocksDB has to pass all entries that were reaped recently before
 * it finds the next one, and requests wait meanwhile.
 */
final class LeftoverScan {
  /** A look is a seek, or a read of a record. A page should take no longer than a slice or two. */
  private static final int MAX_LOOKS = 150;
  private static final int SLOTS_AT_ONCE = 64;
  /** The cost of opening an iterator, as a number of looks at a key. */
  private static final int LOOKS_TO_BEGIN = 10;

  private final StoreStep.Leftovers asked;
  private final Tables tables;
  private final List<Key> keys = new ArrayList<>();
  private int looks;
  private long bytes;

  LeftoverScan(StoreStep.Leftovers asked, Tables tables) {
    this.asked = asked;
    this.tables = tables;
  }

  Page page() throws RocksDBException {
    for (var range : asked.ranges()) {
      int from = Math.max(range.from(), asked.from().slot());
      while (from <= range.to()) {
        int to = Math.min(range.to(), from | SLOTS_AT_ONCE - 1);
        var next = list(from == asked.from().slot() ? asked.from() : new ScanPoint(from, 0), to);
        if (next.slot() <= to) {
          return new Page(keys, next);
        }
        from = to + 1;
      }
    }
    return new Page(keys, ScanPoint.END);
  }

  /**
   * Lists the slots up to {@code toSlot}, or until the page is full.
   *
   * @return where the next page begins
   */
  private ScanPoint list(ScanPoint from, int toSlot) throws RocksDBException {
    if (isFull()) {
      return from;
    }
    looks += LOOKS_TO_BEGIN;
    long youngest = Hlc.millis(asked.beforeHlc());
    var end = new ScanPoint(toSlot + 1, 0);
    try (var entries = tables.keys(Table.LEFTOVERS, end)) {
      ScanPoint last = null;
      entries.seek(from);
      while (entries.isValid()) {
        var here = entries.point();
        // A page never ends between entries of the same millisecond, because the next page could not begin there.
        if (isFull() && !here.equals(last)) {
          return here;
        }
        last = here;
        if (here.position() > youngest) {
          looks++;
          entries.seek(new ScanPoint(here.slot() + 1, 0));
        } else {
          var key = Leftovers.key(entries.key());
          if (here.position() < youngest && Leftovers.isStamp(entries.value()) || isOldEnough(key)) {
            keys.add(key);
            bytes += key.bytes().size();
          }
          entries.next();
        }
      }
    }
    return end;
  }

  private boolean isFull() {
    return keys.size() >= asked.limit() || looks >= MAX_LOOKS || bytes >= Outlines.PIECE_BYTES;
  }

  private boolean isOldEnough(Key key) throws RocksDBException {
    looks++;
    byte[] diskKey = DiskKey.of(key);
    var found = tables.record(diskKey);
    var record = found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
    return ReapStep.isLeftover(record) && record.version().greatestHlc() < asked.beforeHlc();
  }
}
