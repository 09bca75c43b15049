package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer.Page;
import dev.torc.cluster.data.storage.StoreStep.Scan;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.command.option.GlobMatcher;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/** One page of a scan over the committed keys of all shards. */
final class RecordScan {
  private static final int MAX_LOOKS = 1_000;
  /** A record takes as long as so many rows of the index of names. */
  private static final int ROWS_PER_LOOK = 4;
  private static final long MAX_BYTES = 8 << 20;
  /** After so many records of other databases or names, two seeks are cheaper than further steps. */
  private static final int FOREIGN_LOOKS = 4;

  private final Scan scan;
  private final long wallMillis;
  private final List<Key> keys = new ArrayList<>();
  private final Budget budget = new Budget((long) MAX_LOOKS * ROWS_PER_LOOK, MAX_BYTES);
  private final GlobMatcher matcher = new GlobMatcher();
  /** How many records of other databases or names it has passed in a row. */
  private int foreign;

  private RecordScan(Scan scan, long wallMillis) {
    this.scan = scan;
    this.wallMillis = wallMillis;
  }

  static Page page(Scan scan, long wallMillis, Tables tables) throws RocksDBException {
    var page = new RecordScan(scan, wallMillis);
    boolean hasIndex = OtherKeys.has(scan.database()) && tables.summarized().isAllDone();
    try (var records = tables.records(scan, page.budget);
        var index = hasIndex ? new OtherKeys(scan, tables, page.budget) : null) {
      var from = hasIndex ? index.ceiling(scan.from(), page.matcher) : scan.from();
      var next = records.read(scan.ranges(), from, () -> page.take(records, index));
      return new Page(page.keys, next);
    }
  }

  /** @param index null if there is none */
  private void take(KeyCursor records, OtherKeys index) throws RocksDBException {
    budget.spend(ROWS_PER_LOOK - 1);
    if (index != null && foreign >= FOREIGN_LOOKS) {
      foreign = 0;
      records.seek(index.ceiling(records.point(), matcher));
    } else {
      foreign = look(records) ? 0 : foreign + 1;
      records.next();
    }
  }

  /** Returns whether the record belongs to the scan. */
  private boolean look(KeyCursor records) throws RocksDBException {
    var key = records.key();
    if (!scan.includes(key.database())) {
      return false;
    }
    if (!scan.mayMatch(key, matcher)) {
      records.skipValue();
      return false;
    }
    if (scan.lists(RecordCodec.decode(records.value()), wallMillis)) {
      keys.add(key);
      budget.endIf(keys.size() >= scan.limit());
    }
    return true;
  }
}
