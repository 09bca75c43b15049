package dev.torc.engine;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Holds batches with writes while RocksDB stalls writes because flushes or compactions are behind. The batches stay in
 * order and are retried every few milliseconds, so a short stall causes no error. Batches that only read are not held.
 * After {@link #PATIENCE_MILLIS} without a successful write the batches are refused, before their clients time out.
 */
public final class HeldWrites {
  public static final long PATIENCE_MILLIS = 1_500;
  public static final long RETRY_MILLIS = 2;

  private final ArrayDeque<StepBatch> batches = new ArrayDeque<>();
  private long sinceMillis;
  private long retryAtMillis;
  private volatile boolean isStalled;

  /** Whether writes are stalled. Read by any thread. */
  boolean isStalled() { return isStalled; }

  boolean isEmpty() { return batches.isEmpty(); }

  /** Adds the batch at the end. */
  void add(StepBatch batch) {
    batches.addLast(batch);
  }

  /**
   * Called if RocksDB refused the batches.
   *
   * @param first in their order; they go before all others that wait
   */
  void onStalled(List<StepBatch> first, long nowMillis) {
    for (var batch : first.reversed()) {
      batches.addFirst(batch);
    }
    sinceMillis = isStalled ? sinceMillis : nowMillis;
    isStalled = true;
    retryAtMillis = nowMillis + RETRY_MILLIS;
  }

  /** Called after a successful write. */
  void onTaken() {
    isStalled = false;
  }

  /** Called after the shard was idle for a moment. */
  void onPause() {
    retryAtMillis = Long.MIN_VALUE;
  }

  /** Whether the first batch is due for a retry. */
  boolean isDue(long nowMillis) {
    return !batches.isEmpty() && nowMillis >= retryAtMillis;
  }

  /** Whether the batches have waited too long and must be refused. */
  boolean isOver(long nowMillis) {
    return isStalled && nowMillis - sinceMillis >= PATIENCE_MILLIS;
  }

  StepBatch take() {
    return batches.poll();
  }
}
