package dev.torc.cluster.repair.recovery;

/**
 * The settings of catching up.
 *
 * @param atOnce how many ranges of slots are open at a time
 * @param pageBytes of the records in one answer, while the {@link CopyWindow} is small
 * @param windowBytes the memory of all pages that are requested and not stored yet
 * @param timeoutMillis for one request to a store
 * @param requestMillis how long a client's request may take; an acknowledgement from before the loss may count in a
 *   request until then
 * @param maxSkewMillis how far clocks may differ
 * @param maxBytesPerSecond of the records that are copied
 * @param maxMovedBytesPerSecond the same for slots that this node is to own
 */
public record CatchUpConfig(int atOnce, int pageBytes, long windowBytes, long timeoutMillis, long requestMillis,
    long maxSkewMillis, long maxBytesPerSecond, long maxMovedBytesPerSecond) {
  public CatchUpConfig {
    if (atOnce < 1 || pageBytes < 1 || windowBytes < 2L * pageBytes || timeoutMillis < 1 || requestMillis < 0
        || maxSkewMillis < 0 || maxBytesPerSecond < 1 || maxMovedBytesPerSecond < 1) {
      throw new IllegalArgumentException("a setting of catching up is too low: " + atOnce + " at once, " + pageBytes
          + " of " + windowBytes + " bytes, " + timeoutMillis + " ms timeout, requests of " + requestMillis
          + " ms, skew of " + maxSkewMillis + " ms, " + maxBytesPerSecond + " bytes/s");
    }
  }

  public static CatchUpConfig of(long windowBytes, long requestMillis, long maxSkewMillis, long maxBytesPerSecond,
      long maxMovedBytesPerSecond) {
    return new CatchUpConfig(64, 32 << 10, windowBytes, 5_000, requestMillis, maxSkewMillis, maxBytesPerSecond,
        maxMovedBytesPerSecond);
  }

  /** How long after a loss a request may still count an acknowledgement from before it. */
  long settleMillis() {
    return requestMillis + maxSkewMillis;
  }
}
