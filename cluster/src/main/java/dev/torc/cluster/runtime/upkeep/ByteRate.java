package dev.torc.cluster.runtime.upkeep;

/**
 * A configured limit of bytes a second, as a token bucket. A request may start while there is any room, and its bytes
 * may leave a debt. So the size of an answer need not be known before.
 */
public final class ByteRate {
  public static final long UNLIMITED = Long.MAX_VALUE;
  /** The part of a second that the bucket holds. It lasts from one tick to the next. */
  private static final double BURST = 0.1;

  private final long configured;
  private long bytesPerSecond;
  private double room = 1;
  private long filledAtMillis;

  public ByteRate(long bytesPerSecond) {
    this.configured = bytesPerSecond;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** @param limit in bytes a second; 0 for the one of the constructor */
  public void limitTo(long limit) {
    bytesPerSecond = limit == 0 ? configured : limit;
  }

  public long bytesPerSecond() {
    return bytesPerSecond;
  }

  public boolean hasRoom(long nowMillis) {
    double earned = (nowMillis - filledAtMillis) / 1e3 * bytesPerSecond;
    room = bytesPerSecond == UNLIMITED ? 1 : Math.min(room + earned, bytesPerSecond * BURST);
    filledAtMillis = nowMillis;
    return room > 0;
  }

  /** @param bytes that were sent or received, or will be; negative for a refund */
  public void onBytes(long bytes) {
    room -= bytes;
  }
}
