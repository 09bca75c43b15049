package dev.torc.engine.table;

import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Which shards have read all their records of format 2 once. Afterwards each collection of such a shard has a row in
 * {@link Table#SUMMARIES}, and {@link Table#OTHER_KEYS} has all its keys outside database 0. The disk only notes that
 * all shards are done.
 */
public final class Summarized {
  private static final int ALL = -1;

  private final Tables tables;
  /** A bit for each shard. */
  private volatile int done;

  Summarized(Tables tables) {
    this.tables = tables;
  }

  /** Called by each shard before it asks. */
  public synchronized void load() throws RocksDBException {
    if (tables.meta(MetaKey.SUMMARIZED.bytes()) != null) {
      done = ALL;
    }
  }

  public boolean isDone(int shard) {
    return (done & 1 << shard) != 0;
  }

  public boolean isAllDone() { return done == ALL; }

  /** All that the shard has derived is written. */
  public synchronized void onDone(int shard, int shards) throws RocksDBException {
    int now = done | 1 << shard | ALL << shards;
    if (now == ALL) {
      try (var batch = new WriteBatch()) {
        tables.put(batch, Table.META, MetaKey.SUMMARIZED.bytes(), new byte[0]);
        tables.write(batch);
      }
    }
    done = now;
  }

  /** Writes the batch, after which the shard must read its records again. */
  public synchronized void forget(int shard, WriteBatch batch) throws RocksDBException {
    done = done & ~(1 << shard);
    tables.delete(batch, Table.META, MetaKey.SUMMARIZED.bytes());
    tables.writeSynced(batch);
  }
}
