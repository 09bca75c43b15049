package dev.torc.engine.scan;

import dev.torc.cluster.ring.Key;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.storage.ScanPoint;
import dev.torc.cluster.storage.StoreAnswer.Page;
import dev.torc.cluster.storage.StoreStep.Scan;
import dev.torc.cluster.wire.RecordCodec;
import dev.torc.engine.table.KeyCursor;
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

  private final Scan scan;
  private final long wallMillis;
  private final List<Key> keys = new ArrayList<>();
  private int looks;
  private long bytes;
  private ScanPoint last;

  RecordScan(Scan scan, long wallMillis) {
    this.scan = scan;
    this.wallMillis = wallMillis;
  }

  Page page(Tables tables) throws RocksDBException {
    try (var records = tables.keys(Table.RECORDS, scan)) {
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
        var stop = readRange(records, range);
        if (stop != null) {
          return new Page(keys, stop);
        }
      }
      records.status();
      return new Page(keys, ScanPoint.END);
    }
  }

  /** Null if the range is complete. */
  private ScanPoint readRange(KeyCursor records, SlotRange range) throws RocksDBException {
    for (; records.isValid(); records.next()) {
      if (records.slot() > range.to()) {
        return null;
      }
      var here = records.point();
      if (isFull() && !here.equals(last)) {
        return here;
      }
      last = here;
      look(records.key(), records.value());
    }
    return null;
  }

  private void look(Key key, byte[] value) {
    looks++;
    bytes += value.length;
    if (scan.includes(key.database()) && scan.lists(RecordCodec.decode(value), wallMillis)) {
      keys.add(key);
    }
  }

  private boolean isFull() { return keys.size() >= scan.limit() || looks >= MAX_LOOKS || bytes >= MAX_BYTES; }

  private ScanPoint start(SlotRange range) {
    var first = new ScanPoint(range.from(), 0);
    return first.compareTo(scan.from()) > 0 ? first : scan.from();
  }
}
