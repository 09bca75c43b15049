package dev.torc.engine.slot;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The {@link Expiries} of each slot. They are counted together with the keys ({@link SlotCounts}), and a clean stop
 * saves them. An earlier release neither saves nor removes them. After its stop they are missing or out of date until
 * the next check of all records.
 */
public final class SlotExpiries {
  private final SlotCounts keys = new SlotCounts();
  private final SlotCounts seconds = new SlotCounts();

  /** Called before the shards use this opening. */
  void load(Tables tables, boolean isFresh, boolean isClean) throws RocksDBException {
    load(keys, isClean ? tables.meta(MetaKey.EXPIRING.bytes()) : null, isFresh);
    load(seconds, isClean ? tables.meta(MetaKey.EXPIRY_SECONDS.bytes()) : null, isFresh);
  }

  private static void load(SlotCounts into, byte[] saved, boolean isFresh) {
    into.replaceBy(isFresh ? SlotCounts.zero() : saved == null ? null : SlotCounts.parse(saved));
  }

  void save(Tables tables, WriteBatch batch) throws RocksDBException {
    if (keys.isComplete()) {
      tables.put(batch, Table.META, MetaKey.EXPIRING.bytes(), keys.bytes());
      tables.put(batch, Table.META, MetaKey.EXPIRY_SECONDS.bytes(), seconds.bytes());
    }
  }

  static void remove(Tables tables, WriteBatch batch) throws RocksDBException {
    tables.delete(batch, Table.META, MetaKey.EXPIRING.bytes());
    tables.delete(batch, Table.META, MetaKey.EXPIRY_SECONDS.bytes());
  }

  /** Called by the slot's shard. Has no effect before the slot is counted. */
  public void add(int slot, Expiries change) {
    if (change != Expiries.NONE && keys.isCounted(slot)) {
      keys.add(slot, change.keys());
      seconds.add(slot, change.seconds());
    }
  }

  /** Called by the slot's shard. */
  public void set(int slot, Expiries counted) {
    keys.set(slot, counted.keys());
    seconds.set(slot, counted.seconds());
  }

  /** None if one of the slots is not counted yet. */
  public Expiries sum(List<SlotRange> ranges) {
    long sum = keys.sum(ranges);
    return sum == SlotCounts.UNCOUNTED ? Expiries.NONE : new Expiries(sum, seconds.sum(ranges));
  }
}
