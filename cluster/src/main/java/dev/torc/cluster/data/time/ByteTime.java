package dev.torc.cluster.data.time;

/** How much more time an operation gets for large values. */
public final class ByteTime {
  /** The rate at which a busy machine stores values and sends them to three replicas, approximately. */
  private static final long BYTES_PER_MILLI = 1_000;

  private ByteTime() {}

  public static long millis(long bytes) {
    return bytes == 0 ? 0 : bytes / BYTES_PER_MILLI;
  }
}
