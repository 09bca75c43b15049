package dev.torc.engine.database;

import java.util.function.LongSupplier;

/** How long the syncs of the log take. Any thread may use it. */
public final class SyncTimes {

  /** A spinning disk needs about 10 ms. */
  public static final long SLOW_NANOS = 50_000_000;
  private static final int SLOW_IN_A_ROW = 3;
  private static final long HUNG_NANOS = 3_000_000_000L;

  /** An idle disk cannot show that it is quick again. */
  private static final long KEPT_NANOS = 5_000_000_000L;

  private static final int RECENT = 16;

  private final LongSupplier nanos;
  private int open;

  /** When a sync has last ended, or has begun on an idle disk. */
  private long progressNanos;
  private int slowInARow;
  private long count;
  private long totalNanos;
  private long recentNanos;

  SyncTimes(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Returns the argument for {@link #onEnded}. */
  synchronized long onBegun() {
    long now = nanos.getAsLong();
    progressNanos = open++ == 0 ? now : progressNanos;
    return now;
  }

  synchronized void onEnded(long begunNanos) {
    open--;
    count++;
    progressNanos = nanos.getAsLong();
    totalNanos += progressNanos - begunNanos;
    recentNanos += (progressNanos - begunNanos - recentNanos) / Math.min(count, RECENT);
    slowInARow = progressNanos - begunNanos > SLOW_NANOS ? Math.min(SLOW_IN_A_ROW, slowInARow + 1) : 0;
  }

  public synchronized boolean isSlow() {
    long sinceNanos = nanos.getAsLong() - progressNanos;
    return (slowInARow == SLOW_IN_A_ROW && sinceNanos < KEPT_NANOS) || (open > 0 && sinceNanos > 10 * SLOW_NANOS);
  }

  public synchronized boolean hangs() {
    return open > 0 && nanos.getAsLong() - progressNanos > HUNG_NANOS;
  }

  /** The moving mean of the recent syncs; 0 before the first one. */
  public synchronized long recentMicros() {
    return Math.ceilDiv(recentNanos, 1_000);
  }

  public synchronized long count() {
    return count;
  }

  public synchronized double seconds() {
    return totalNanos / 1e9;
  }
}
