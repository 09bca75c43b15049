package dev.torc.cluster.upkeep;

/**
 * Finds the bytes a second that disks and network have to spare. The rate doubles for each second in which it alone
 * holds the work back. It is halved when an answer is slow, because then a store or a link has other work.
 */
final class SpareRate {
  /** Below this rate, only the window and the pauses of the {@link Pace} hold the work back. */
  static final double LEAST = 20 << 20;
  private static final double MOST = 2L << 30;
  private static final long DOUBLING_MILLIS = 1_000;
  /** The answers to requests that were open together are slow together, and count once. */
  private static final long TOGETHER_MILLIS = 500;

  private double bytesPerSecond = LEAST;
  private long halvedMillis = -TOGETHER_MILLIS;

  double bytesPerSecond() {
    return bytesPerSecond;
  }

  /** The work has waited so long for nothing but this rate. */
  void onLimiting(long millis) {
    double doublings = Math.min(millis, DOUBLING_MILLIS) / (double) DOUBLING_MILLIS;
    bytesPerSecond = Math.min(MOST, bytesPerSecond * StrictMath.pow(2, doublings));
  }

  void onSlowAnswer(long nowMillis) {
    if (nowMillis - halvedMillis >= TOGETHER_MILLIS) {
      halvedMillis = nowMillis;
      bytesPerSecond = Math.max(LEAST, bytesPerSecond / 2);
    }
  }
}
