package dev.torc.engine.scan;

import dev.torc.cluster.policy.ReplicaCounts;
import dev.torc.cluster.storage.TreeAnswer;
import dev.torc.cluster.storage.TreeStep.Digests;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.RecordHash;
import dev.torc.cluster.wire.record.RecordCodec;
import dev.torc.engine.table.KeyCursor;
import dev.torc.engine.table.ShortPage;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import org.rocksdb.RocksDBException;

/** One page of a leaf's committed keys, with the hashes of their records. */
final class LeafScan {
  private static final long MAX_VALUE_BYTES = 2L * Outlines.PIECE_BYTES;

  private LeafScan() {}

  static TreeAnswer.Digested page(Digests digests, ReplicaCounts counts, Tables tables) throws RocksDBException {
    return ShortPage.read(tables, digests.from(), digests.to(), true,
        (records, next) -> page(digests, counts, records, next));
  }

  private static TreeAnswer.Digested page(Digests digests, ReplicaCounts counts, KeyCursor records, ScanPoint next)
      throws RocksDBException {
    var keys = new ArrayList<TreeAnswer.Digest>();
    int looks = 0;
    long bytes = 0;
    long valueBytes = 0;
    ScanPoint last = null;
    for (records.seek(digests.from()); records.isValid(); records.next()) {
      var key = records.key();
      var here = records.point();
      if (!here.equals(last)
          && (looks >= Digests.MAX_KEYS || bytes >= Digests.MAX_BYTES || valueBytes >= MAX_VALUE_BYTES)) {
        return new TreeAnswer.Digested(keys, here);
      }
      last = here;
      looks++;
      bytes += key.bytes().size();
      if (counts.of(key) == digests.scope().replicas()) {
        var value = records.value();
        valueBytes += value.length;
        keys.add(new TreeAnswer.Digest(key, RecordHash.of(key, RecordCodec.decode(value))));
      }
    }
    return new TreeAnswer.Digested(keys, next);
  }
}
