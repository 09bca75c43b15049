package dev.torc.engine.database;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.table.Tables;
import dev.torc.engine.table.TablesWrite;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of deleted and overwritten values while the disk is nearly full. RocksDB keeps an old value until a
 * compaction reads it together with the write that superseded it, and a few tombstones cause no compaction. So a thread
 * compacts the parts of the database with the most superseded bytes. The same thread compacts the ranges whose deleted
 * entries slow down reads.
 */
public final class Reclaiming implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reclaiming.class);
  private static final int PARTS = 256;
  private static final int SLOTS = Slot.COUNT / PARTS;
  /** A part is compacted if its superseded bytes reach this fraction of the average size of a part. */
  private static final int WORTHWHILE = 16;
  /** After a compaction for reads, the thread rests so many times as long as it has worked. */
  private static final int REST = 10;

  private final Database database;
  private final AtomicLongArray superseded = new AtomicLongArray(PARTS);
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private final ExecutorService compacting = Executors
      .newSingleThreadExecutor(work -> new Thread(work, "torc-reclaim"));
  private volatile boolean isWanted;
  private volatile long restUntilMillis = Long.MIN_VALUE;
  /** The options of the running compaction; null if there is none. Guarded by this. */
  private CompactRangeOptions current;

  Reclaiming(Database database) {
    this.database = database;
  }

  /** Called by any shard after it deleted or overwrote values of this size. */
  public void onSuperseded(int slot, long bytes) {
    if (bytes > 0) {
      superseded.addAndGet(slot / SLOTS, bytes);
    }
  }

  /**
   * Called once a second.
   *
   * @param isWanted whether the disk is nearly full
   */
  void onSecond(boolean isWanted) {
    this.isWanted = isWanted;
    if (!compacting.isShutdown() && isRunning.compareAndSet(false, true)) {
      compacting.execute(this::run);
    }
  }

  /** Compacts the ranges in which reads keep passing deleted entries, on the calling thread. */
  public void compactWaste() {
    long began = database.now().steadyMillis();
    if (began >= restUntilMillis && database.refusalOfAll() == null) {
      within(tables -> compact(options -> tables.compactWaste(database.config().memtableBytes(), options)));
      long ended = database.now().steadyMillis();
      restUntilMillis = ended + REST * (ended - began);
    }
  }

  /** Ends the running compaction before the tables are closed. Its input files stay unchanged. */
  synchronized void interrupt() {
    if (current != null) {
      current.setCanceled(true);
    }
  }

  private void run() {
    try {
      boolean hasRoom = isWanted && flush();
      for (int part = next(); hasRoom && part >= 0 && isWanted; part = next()) {
        hasRoom = reclaim(part);
      }
      compactWaste();
    } finally {
      isRunning.set(false);
    }
  }

  /** The part with the most superseded bytes; -1 if no part has enough. */
  private int next() {
    long least = Math.max(1, database.usedBytes() / PARTS / WORTHWHILE);
    int most = -1;
    for (int part = 0; part < PARTS; part++) {
      if (superseded.get(part) >= (most < 0 ? least : superseded.get(most) + 1)) {
        most = part;
      }
    }
    return most;
  }

  /** RocksDB deletes the log only when all its writes are in table files. */
  private boolean flush() {
    return within(Tables::flush);
  }

  private boolean reclaim(int part) {
    long bytes = superseded.getAndSet(part, 0);
    boolean isDone = within(tables -> compact(
        options -> tables.compact(new ScanPoint(part * SLOTS, 0), new ScanPoint((part + 1) * SLOTS, 0), options)));
    if (!isDone) {
      superseded.addAndGet(part, bytes);
    }
    return isDone;
  }

  private interface Compaction {
    void run(CompactRangeOptions options) throws RocksDBException;
  }

  private void compact(Compaction compaction) throws RocksDBException {
    try (var options = new CompactRangeOptions().setExclusiveManualCompaction(false).setCanceled(false)) {
      begin(options);
      try {
        compaction.run(options);
      } finally {
        begin(null);
      }
    }
  }

  /** False if RocksDB cannot do the work now, for example without enough space. */
  private boolean within(TablesWrite work) {
    var tables = database.enter();
    try {
      if (tables != null) {
        work.on(tables);
      }
      return tables != null;
    } catch (RocksDBException notNow) {
      LOG.debug("superseded values cannot be reclaimed now", notNow);
      return false;
    } finally {
      database.leave();
    }
  }

  private synchronized void begin(CompactRangeOptions options) {
    current = options;
  }

  @Override
  public void close() {
    isWanted = false;
    interrupt();
    compacting.close();
  }
}
