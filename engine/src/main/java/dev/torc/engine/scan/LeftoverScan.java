package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer.Page;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * One page of deleted keys that are old enough to be reaped. In each slot the entries are sorted by age, so the scan
 * skips all younger ones with one seek, also those that RocksDB has deleted. A page cannot end among the older entries
 * that have the same slot and millisecond.
 */
final class LeftoverScan {
  /** A look is a seek, or a read of a record. A page should take no longer than a slice or two. */
  private static final int MAX_LOOKS = 150;
  private static final int ROWS_FOR_LOOK = 4;

  private final StoreStep.Leftovers asked;
  private final Tables tables;
  private final List<Key> keys = new ArrayList<>();
  private final Budget budget;

  LeftoverScan(StoreStep.Leftovers asked, Tables tables) {
    this.asked = asked;
    this.tables = tables;
    this.budget = new Budget((long) asked.limit() + MAX_LOOKS * ROWS_FOR_LOOK, Outlines.PIECE_BYTES);
  }

  Page page() throws RocksDBException {
    try (var entries = tables.keys(Table.LEFTOVERS, ScanPoint.END, budget)) {
      entries.wantOnlyUpTo(Hlc.millis(asked.beforeHlc()));
      var next = entries.read(asked.ranges(), asked.from(), () -> take(entries));
      return new Page(keys, next);
    }
  }

  private void take(KeyCursor entries) throws RocksDBException {
    long youngest = Hlc.millis(asked.beforeHlc());
    var here = entries.point();
    if (here.position() > youngest) {
      budget.spend(ROWS_FOR_LOOK);
      entries.seek(new ScanPoint(here.slot() + 1, 0));
      return;
    }
    var key = Leftovers.key(entries.key());
    if (here.position() < youngest && Leftovers.isStamp(entries.value()) || isOldEnough(key)) {
      keys.add(key);
      budget.endIf(keys.size() >= asked.limit());
    }
    entries.next();
  }

  private boolean isOldEnough(Key key) throws RocksDBException {
    budget.spend(ROWS_FOR_LOOK);
    byte[] diskKey = DiskKey.of(key);
    var found = tables.record(diskKey);
    var record = found == null ? StoredRecord.EMPTY : RecordCodec.decode(found);
    return ReapStep.isLeftover(record) && record.version().greatestHlc() < asked.beforeHlc();
  }
}
