package dev.torc.engine.scan;

import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep.Digests;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.ArrayList;
import org.rocksdb.RocksDBException;

/** One page of a leaf's committed keys, with the hashes of their records. */
final class LeafScan {
  private static final long MAX_BYTES = 2L * Outlines.PIECE_BYTES;

  private LeafScan() {}

  static TreeAnswer.Digested page(Digests digests, ReplicaCounts counts, Tables tables) throws RocksDBException {
    var budget = new Budget(Digests.MAX_KEYS, MAX_BYTES);
    var keys = new ArrayList<TreeAnswer.Digest>();
    long keyBytes = 0;
    try (var records = tables.keys(Table.RECORDS, digests.to(), budget)) {
      for (records.seek(digests.from()); records.isValid(); records.next()) {
        var key = records.key();
        keyBytes += key.bytes().size();
        budget.endIf(keyBytes >= Digests.MAX_BYTES);
        if (counts.of(key) == digests.scope().replicas()) {
          keys.add(new TreeAnswer.Digest(key, RecordHash.of(key, RecordCodec.decode(records.value()))));
        }
      }
      return new TreeAnswer.Digested(keys, records.point());
    }
  }
}
