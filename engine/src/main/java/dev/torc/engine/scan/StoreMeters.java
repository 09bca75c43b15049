package dev.torc.engine.scan;

import dev.torc.engine.table.ReadTimes;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** Counters of all shards' stores since the start of the process. Any thread may read them. */
public final class StoreMeters {
  public final LongAdder batches = new LongAdder();
  public final LongAdder steps = new LongAdder();
  public final LongAdder hotHits = new LongAdder();
  public final LongAdder hotMisses = new LongAdder();
  public final LongAdder expired = new LongAdder();
  public final LongAdder failedReads = new LongAdder();
  public final LongAdder refusedHints = new LongAdder();
  public final ReadTimes reads;

  /** @param nanos steady time */
  public StoreMeters(LongSupplier nanos) {
    reads = new ReadTimes(nanos);
  }

  /** No read counts as slow. */
  public StoreMeters() {
    this(() -> 0);
  }
}
