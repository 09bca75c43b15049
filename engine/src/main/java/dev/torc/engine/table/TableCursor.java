package dev.torc.engine.table;

import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * Reads the entries of a table in their order. No other class may use RocksDB's iterators. They look the same at their
 * end and after an error. Here each move throws if an entry cannot be read.
 *
 * <p>
 * A cursor with a {@link Budget} <em>pauses</em> when that is spent, also within a long run of deleted entries. It is
 * then not valid, and {@link #key} is the first key that it has not passed. Its first move always gets further. It
 * reports the deleted entries to the {@link Waste} of its table.
 */
public final class TableCursor implements AutoCloseable {
  /** RocksDB gives up a move after so many deleted or overwritten entries. */
  private static final int MAX_SKIPPED = 256;
  private static final int SHORT_KEY_BYTES = 128;
  private static final byte[] NO_BYTES = {};

  private final RocksIterator entries;
  private final byte[] shortKey = new byte[SHORT_KEY_BYTES];
  /** Null for a cursor over a whole table. */
  private final Limits limits;
  private boolean isAtRow;
  private boolean isPaused;
  private boolean isReversed;

  public TableCursor(RocksDB db, ColumnFamilyHandle table, ReadOptions options) {
    this.limits = null;
    this.entries = db.newIterator(table, options);
  }

  /** @param isLazy whether it pauses at each run of deleted entries, because the caller may not need the next row */
  TableCursor(RocksDB db, ColumnFamilyHandle table, RowRange range, Budget budget, Waste waste, boolean isLazy) {
    this.limits = new Limits(db, range, budget, waste, isLazy);
    this.entries = db.newIterator(table, limits.options);
  }

  public void seekToFirst() throws RocksDBException {
    seek(limits == null ? new byte[0] : limits.range.from().array());
  }

  /** Only {@link #prev} may follow. */
  public void seekToLast() throws RocksDBException {
    beforeSeek(limits == null ? null : limits.range.to().array(), true);
    entries.seekToLast();
    onMoved();
  }

  /** Moves to the first entry from this key on. */
  public void seek(byte[] key) throws RocksDBException {
    beforeSeek(key, false);
    entries.seek(key);
    onMoved();
  }

  public void next() throws RocksDBException {
    beforeMove();
    entries.next();
    onMoved();
  }

  public void prev() throws RocksDBException {
    beforeMove();
    entries.prev();
    onMoved();
  }

  /** Continues after a pause, although the budget may be spent. It may pause again at a later key. */
  public void resume() throws RocksDBException {
    if (isAtRow) {
      isPaused = false;
      return;
    }
    limits.beginCounting();
    if (isReversed) {
      entries.seekForPrev(entries.key());
    } else {
      entries.seek(entries.key());
    }
    readState();
  }

  public boolean isValid() { return isAtRow && !isPaused; }

  public boolean isPaused() { return isPaused; }

  /**
   * After a move that RocksDB has given up, this is its property {@code rocksdb.iterator.internal-key}. The Java
   * interface lacks that property, but {@code key()} returns the same field. {@code TableCursorTest} holds that.
   */
  public byte[] key() {
    // An array that native code creates costs more than this copy.
    int length = entries.key(shortKey);
    return charged(length <= shortKey.length ? Arrays.copyOf(shortKey, length) : entries.key());
  }

  /** Whether the key has these bytes at this offset. It costs less than {@link #key}. */
  public boolean keyHas(int offset, byte[] part) {
    if (part.length == 0) {
      return true;
    }
    int end = offset + part.length;
    return entries.key(shortKey) >= end
        && Arrays.equals(end <= shortKey.length ? shortKey : key(), offset, end, part, 0, part.length);
  }

  public byte[] value() {
    return charged(entries.value());
  }

  /** As {@link #value()}, but overwrites and returns this array if it has the length of the value. */
  public byte[] value(byte[] reusable) {
    return charged(entries.value(reusable) == reusable.length ? reusable : entries.value());
  }

  /** Charges the budget for a value without copying it. RocksDB loads each value that a cursor passes, also a blob. */
  void skipValue() {
    limits.budget.onBytes(entries.value(NO_BYTES));
  }

  /** The deleted entries that a cursor with a budget has passed since its last seek. */
  public long passedDeleted() {
    return limits.deleted;
  }

  @Override
  public void close() {
    if (limits != null) {
      limits.reportWaste();
    }
    entries.close();
    if (limits != null) {
      limits.close();
    }
  }

  private byte[] charged(byte[] read) {
    if (limits != null) {
      limits.budget.onBytes(read.length);
    }
    return read;
  }

  private void beforeSeek(byte[] key, boolean isBackwards) {
    if (limits != null) {
      limits.reportWaste();
      limits.sought = key;
    }
    isReversed = isBackwards;
    beforeMove();
  }

  private void beforeMove() {
    if (limits != null) {
      limits.budget.spend(limits.moves++ == 0 ? 0 : 1);
      limits.beginCounting();
    }
  }

  private void onMoved() throws RocksDBException {
    readState();
    if (limits != null) {
      while (isPaused && !limits.isLazy && !limits.budget.isSpent()) {
        resume();
      }
      isPaused |= isAtRow && limits.moves > 1 && limits.budget.isSpent();
    }
  }

  private void readState() throws RocksDBException {
    isAtRow = entries.isValid();
    isPaused = false;
    try {
      if (!isAtRow) {
        entries.status();
      }
    } catch (RocksDBException failed) {
      if (limits == null) {
        throw failed;
      }
      isPaused = failed.getStatus() != null && failed.getStatus().getCode() == Status.Code.Incomplete;
      if (!isPaused) {
        // A compaction of this range would fail too.
        limits.deleted = 0;
        throw failed;
      }
    }
    if (limits != null) {
      limits.endCounting();
    }
  }

  /** RocksDB's counters belong to the thread. So cursors are closed in the reverse order of their opening. */
  private final class Limits {
    private final RocksDB db;
    private final RowRange range;
    private final Budget budget;
    private final Waste waste;
    private final boolean isLazy;
    private final Slice lower;
    private final Slice upper;
    private final ReadOptions options;
    private final PerfLevel formerLevel;
    private final PerfContext counters;
    private long moves;
    private long countedBefore;
    // The last seek, and what the cursor has passed after it.
    private byte[] sought;
    private long deleted;
    private long rows;

    private Limits(RocksDB db, RowRange range, Budget budget, Waste waste, boolean isLazy) {
      this.db = db;
      this.range = range;
      this.budget = budget;
      this.waste = waste;
      this.isLazy = isLazy;
      lower = new Slice(range.from().array());
      upper = new Slice(range.to().array());
      options = new ReadOptions().setVerifyChecksums(true).setFillCache(range.table().isReadAgainSoon())
          .setIterateLowerBound(lower).setIterateUpperBound(upper).setMaxSkippableInternalKeys(MAX_SKIPPED);
      formerLevel = db.getPerfLevel();
      db.setPerfLevel(PerfLevel.ENABLE_COUNT);
      counters = db.getPerfContext();
    }

    private void beginCounting() {
      countedBefore = counters.getInternalDeleteSkippedCount();
    }

    private void endCounting() {
      long passed = counters.getInternalDeleteSkippedCount() - countedBefore;
      budget.onDeleted(passed);
      deleted += passed;
      rows += isAtRow ? 1 : 0;
    }

    private void reportWaste() {
      if (Waste.isWasteful(deleted, rows)) {
        var reached = isAtRow || isPaused ? key() : (isReversed ? range.from() : range.to()).array();
        waste.onPassed(new RowRange(range.table(), isReversed ? reached : sought, isReversed ? sought : reached),
            deleted);
      }
      deleted = 0;
      rows = 0;
    }

    private void close() {
      db.setPerfLevel(formerLevel);
      options.close();
      upper.close();
      lower.close();
    }
  }
}
