package dev.torc.engine.store;

import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.engine.slot.Incarnation;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An upper limit on disk for the readings of a shard's clock. The next process starts its clock above it, even if the
 * wall clock was set back.
 *
 * <p>
 * The write that exceeds the limit also raises it, about once a second. It is at most a second ahead. If a clock
 * started further ahead than the permitted skew, other nodes would refuse its versions.
 */
final class ClockLease {
  private static final long AHEAD = Hlc.atMillis(1_000);

  private final byte[] key;
  private final HybridClock clock;
  private long ceiling;
  private long next;

  ClockLease(int shard, HybridClock clock) {
    this.key = MetaKey.numbered(MetaKey.LEASE.bytes(), shard);
    this.clock = clock;
  }

  void write(Tables tables, WriteBatch batch) throws RocksDBException {
    next = ceiling;
    if (isExceeded()) {
      next = clock.last() + AHEAD;
      tables.put(batch, Table.META, key, Incarnation.number(next));
    }
  }

  boolean isExceeded() { return clock.last() > ceiling; }

  void onWritten() {
    ceiling = next;
  }

  /** Called when the database is opened again, because the last limit may not be on disk. */
  void forget() {
    ceiling = 0;
  }
}
