package dev.torc.engine.table;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts the deleted entries that cursors pass in one table. RocksDB compacts only as writes arrive, so reads could
 * pass the same ones for days. A compaction is due when they have cost about as much as it would. Any thread may use
 * this.
 */
final class Waste {
  /** To pass so many deleted entries takes about 10 ms, as a small flush does. */
  private static final long MIN_ENTRIES = 25_000;
  /** A compaction rewrites so many bytes in the time of one such entry. */
  private static final long BYTES_FOR_ENTRY = 128;
  /** So many deleted entries cost no more than the seek before them. */
  private static final long FEW_ENTRIES = 16;

  private final LongAdder recent = new LongAdder();
  private long entries;
  /** The more often a range is passed, the more probably it is the latest. So no range needs a count of its own. */
  private volatile RowRange latest;

  static boolean isWasteful(long deleted, long rows) {
    return deleted > FEW_ENTRIES + rows;
  }

  /** Each deleted entry may be passed once. A queue does so to find its new end. */
  void onDeleted() {
    recent.decrement();
  }

  void onPassed(RowRange range, long deleted) {
    latest = range;
    recent.add(deleted);
  }

  /** @param rewrittenBytes by a compaction */
  synchronized Optional<RowRange> takeDue(LongSupplier rewrittenBytes) {
    entries = Math.max(-MIN_ENTRIES, entries + recent.sumThenReset());
    if (entries < MIN_ENTRIES || entries < MIN_ENTRIES + rewrittenBytes.getAsLong() / BYTES_FOR_ENTRY) {
      return Optional.empty();
    }
    entries = 0;
    return Optional.of(latest);
  }
}
