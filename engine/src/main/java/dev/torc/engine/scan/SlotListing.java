package dev.torc.engine.scan;

import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/** One page of the committed keys in a range of slots, of all shards. */
final class SlotListing {
  private static final int MAX_BYTES = 4 << 20;
  /** Requests wait while the page is read. */
  private static final int MAX_KEYS = 1_024;
  /** A seek takes as long as reading so many keys. */
  private static final int KEYS_FOR_SEEK = 8;
  private static final int HEAD = 8;

  private SlotListing() {}

  static StoreAnswer answer(SlotStep.Records listing, Tables tables, SlotBook book) throws RocksDBException {
    var records = new ArrayList<SlotAnswer.Kept>();
    var page = new SlotAnswer.Records(records, read(listing, tables, records));
    return book.isCatchingUp() ? listing.marked(page, book::wholeness) : page;
  }

  private static ScanPoint read(SlotStep.Records listing, Tables tables, List<SlotAnswer.Kept> into)
      throws RocksDBException {
    var wanted = listing.wanted();
    int maxBytes = Math.clamp(listing.maxBytes(), 1, MAX_BYTES);
    long bytes = 0;
    var budget = new Budget(MAX_KEYS);
    try (var all = tables.keys(Table.RECORDS, wanted.end(), budget)) {
      all.seek(wanted.first());
      while (all.isValid() && !(budget.isSpent() && listing.cutsAt(bytes))) {
        var here = all.point();
        if (wanted.contains(here)) {
          var key = all.key();
          if (!listing.hasPassed(key)) {
            var value = all.value();
            into.add(new SlotAnswer.Kept(key, Bytes.of(value)));
            bytes += HEAD + key.bytes().size() + value.length;
            budget.endIf(bytes >= maxBytes);
          }
          all.next();
        } else {
          budget.spend(KEYS_FOR_SEEK);
          all.seek(wanted.ceiling(here));
        }
      }
      return all.point();
    }
  }
}
