package dev.torc.engine.store;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.engine.store.WorkingSet.Entry;
import dev.torc.engine.store.WorkingSets.HintId;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintTally;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Adds changed hints to a shard's commit, with their index by age and their counts. */
final class HintCommit {
  private final int shard;
  private final Map<NodeId, HintTally.Part> changed = new TreeMap<>();
  /** The earliest begin of the hints in this commit. */
  private long begunMillis;

  HintCommit(int shard) {
    this.shard = shard;
  }

  void write(Tables tables, WriteBatch batch, WorkingSets values) throws RocksDBException {
    changed.clear();
    begunMillis = Long.MAX_VALUE;
    for (var hint : values.hints.all()) {
      if (hint.isChanged()) {
        write(tables, batch, hint);
      }
    }
    values.missedMillis.forEach((owner, millis) -> changed.put(owner, part(tables, owner).plus(0, 0, millis)));
    for (var part : changed.entrySet()) {
      tables.put(batch, Table.META, HintTally.key(shard, part.getKey()), part.getValue().toBytes());
    }
  }

  void onWritten(Tables tables) {
    if (!changed.isEmpty()) {
      changed.forEach((owner, part) -> tables.hints().put(shard, owner, part));
      tables.hints().onBegun(begunMillis);
      changed.clear();
    }
  }

  private void write(Tables tables, WriteBatch batch, Entry<HintId, Hint> hint) throws RocksDBException {
    var owner = hint.id.owner();
    var key = HintKey.of(owner, hint.id.key());
    long bytesBefore = hint.before.isNone() ? 0 : key.length + hint.bytesBefore;
    long bytes = 0;
    if (hint.now.isNone()) {
      tables.delete(batch, Table.HINTS, key);
      tables.delete(batch, Table.HINT_AGES, HintKey.aged(hint.before.sinceMillis(), key));
    } else {
      var value = HintCodec.encode(hint.now);
      bytes = key.length + value.length;
      tables.put(batch, Table.HINTS, key, value);
      if (hint.now.sinceMillis() != hint.before.sinceMillis()) {
        if (!hint.before.isNone()) {
          tables.delete(batch, Table.HINT_AGES, HintKey.aged(hint.before.sinceMillis(), key));
        }
        tables.put(batch, Table.HINT_AGES, HintKey.aged(hint.now.sinceMillis(), key), new byte[0]);
        begunMillis = Math.min(begunMillis, hint.now.sinceMillis());
      }
    }
    int more = (hint.now.isNone() ? 0 : 1) - (hint.before.isNone() ? 0 : 1);
    changed.put(owner, part(tables, owner).plus(more, bytes - bytesBefore, 0));
  }

  private HintTally.Part part(Tables tables, NodeId owner) {
    var part = changed.get(owner);
    return part == null ? tables.hints().part(shard, owner) : part;
  }
}
