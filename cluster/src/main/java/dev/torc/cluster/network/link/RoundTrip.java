package dev.torc.cluster.network.link;

import java.util.Arrays;

/** A smoothed round-trip time and its variance (RFC 6298). */
final class RoundTrip {
  /** No time that derives from the estimate grows beyond this one. */
  static final long MAX_MILLIS = 1_000;
  private static final int RECENT = 4;
  /** After so many samples, a greater distance counts although noise may explain it. */
  static final int MAX_DOUBTED = 120;

  private final long[] recentMicros = new long[RECENT];
  private long samples;
  private long meanMicros;
  private long varianceMicros;
  private int doubted;
  private long minDoubtedMicros;
  // Each request reads these several times, and samples are rare.
  private long distanceMicros;
  private long distanceMillis;
  private long meanMillis;
  private long timeoutMillis;

  /** @param noiseMicros what waits for a core may have added */
  void onSample(long micros, long noiseMicros) {
    if (samples == 0) {
      Arrays.fill(recentMicros, micros);
      distanceMicros = micros;
      meanMicros = micros;
      varianceMicros = micros / 2;
    } else {
      varianceMicros += (Math.abs(meanMicros - micros) - varianceMicros) / 4;
      meanMicros += (micros - meanMicros) / 8;
    }
    recentMicros[(int) (samples++ % RECENT)] = micros;
    long minMicros = micros;
    for (long recent : recentMicros) {
      minMicros = Math.min(minMicros, recent);
    }
    onRecentMin(minMicros, noiseMicros);
    distanceMillis = Math.min(MAX_MILLIS, distanceMicros / 1_000);
    meanMillis = Math.ceilDiv(meanMicros, 1_000);
    timeoutMillis = Math.ceilDiv(meanMicros + 4 * varianceMicros, 1_000);
  }

  /** A far peer gets more and smaller batches. If load counted as distance, it would cause more load. */
  private void onRecentMin(long micros, long noiseMicros) {
    boolean isDoubted = micros > distanceMicros && micros <= distanceMicros + noiseMicros;
    minDoubtedMicros = isDoubted && doubted > 0 ? Math.min(minDoubtedMicros, micros) : micros;
    doubted = isDoubted ? (doubted + 1) % MAX_DOUBTED : 0;
    if (doubted == 0) {
      distanceMicros = minDoubtedMicros;
    }
  }

  /** The least of the recent samples, so that a busy peer does not seem far. 0 before the first one. */
  long distanceMicros() {
    return distanceMicros;
  }

  long distanceMillis() {
    return distanceMillis;
  }

  boolean isKnown() { return samples > 0; }

  /**
   * The time within which an answer is expected.
   *
   * @param marginMillis the least time beyond the mean
   */
  long timeoutMillis(long marginMillis) {
    return Math.min(MAX_MILLIS, Math.max(meanMillis + marginMillis, timeoutMillis));
  }
}
