package dev.torc.cluster.repair.antientropy;

/**
 * How often replicas are compared, and how fast.
 *
 * @param intervalMillis between two rounds with the same peer
 * @param timeoutMillis for one request to a store
 * @param maxBytesPerSecond of all comparisons and repairs, approximately
 * @param mostListed a leaf with more keys is divided before the peer lists any
 */
public record AntiEntropyConfig(long intervalMillis, long timeoutMillis, long maxBytesPerSecond, int mostListed) {
  private static final int MOST_LISTED = 32;

  public AntiEntropyConfig {
    if (intervalMillis < 1 || timeoutMillis < 1 || maxBytesPerSecond < 1) {
      throw new IllegalArgumentException("a setting of anti-entropy is not positive: interval " + intervalMillis
          + " ms, timeout " + timeoutMillis + " ms, " + maxBytesPerSecond + " bytes/s");
    }
  }

  public AntiEntropyConfig(long intervalMillis, long timeoutMillis, long maxBytesPerSecond) {
    this(intervalMillis, timeoutMillis, maxBytesPerSecond, MOST_LISTED);
  }
}
