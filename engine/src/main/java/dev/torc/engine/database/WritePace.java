package dev.torc.engine.database;

import java.util.function.LongSupplier;

/**
 * Keeps writes below the rate to which RocksDB has slowed them. RocksDB also charges each write that it refuses. So
 * repetitions at a higher rate would raise that debt without end, and no write would succeed. Any thread may use this.
 */
final class WritePace {
  /** A write whose turn is later is not attempted, because reads wait for its thread. */
  static final long MAX_WAIT_NANOS = 10_000_000;
  /** RocksDB renews its credit once a millisecond. */
  private static final long RENEWAL_NANOS = 2_000_000;
  /** The rate may fall between two writes. */
  private static final double NANOS_OF_SECOND_WITH_MARGIN = 1.1e9;

  private final LongSupplier nanos;
  private volatile boolean isSlowed;
  /** RocksDB charges a write when the next one arrives. */
  private volatile long lastBytes;
  private volatile long chargedBytes;
  private long nextTurnNanos;

  WritePace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Returns the time until the turn of a write. Above {@link #MAX_WAIT_NANOS} it has got none, and must ask again.
   *
   * @param bytesPerSecond of RocksDB; 0 while it does not slow writes
   */
  long reserve(long bytes, LongSupplier bytesPerSecond) {
    if (isSlowed) {
      return reserve(bytes, bytesPerSecond.getAsLong());
    }
    chargedBytes = lastBytes;
    lastBytes = bytes;
    return 0;
  }

  private synchronized long reserve(long bytes, long bytesPerSecond) {
    isSlowed = bytesPerSecond > 0;
    long now = nanos.getAsLong();
    long waitNanos = isSlowed ? Math.max(0, nextTurnNanos - now) : 0;
    if (isSlowed && waitNanos <= MAX_WAIT_NANOS) {
      nextTurnNanos = now + waitNanos + nanosOf(bytes, bytesPerSecond);
      chargedBytes = lastBytes;
      lastBytes = bytes;
    }
    return waitNanos;
  }

  synchronized void onRefused(long bytesPerSecond) {
    isSlowed = bytesPerSecond > 0;
    if (isSlowed) {
      nextTurnNanos = nanos.getAsLong() + RENEWAL_NANOS + nanosOf(chargedBytes + lastBytes, bytesPerSecond);
    }
  }

  private static long nanosOf(long bytes, long bytesPerSecond) {
    return (long) (NANOS_OF_SECOND_WITH_MARGIN * (double) bytes / (double) bytesPerSecond);
  }
}
