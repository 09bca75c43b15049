package dev.torc.cluster.link;

import java.util.Arrays;

/** A smoothed round-trip time and its variance (RFC 6298). */
final class RoundTrip {
  /** No time that derives from the estimate grows beyond this one. */
  static final long MAX_MILLIS = 1_000;
  private static final int RECENT = 4;

  private final long[] recentMicros = new long[RECENT];
  private long samples;
  private long meanMicros;
  private long varianceMicros;
  // Each request reads these several times, and samples are rare.
  private long distanceMicros;
  private long distanceMillis;
  private long meanMillis;
  private long timeoutMillis;

  void onSample(long micros) {
    if (samples == 0) {
      Arrays.fill(recentMicros, micros);
      meanMicros = micros;
      varianceMicros = micros / 2;
    } else {
      varianceMicros += (Math.abs(meanMicros - micros) - varianceMicros) / 4;
      meanMicros += (micros - meanMicros) / 8;
    }
    recentMicros[(int) (samples++ % RECENT)] = micros;
    distanceMicros = micros;
    for (long recent : recentMicros) {
      distanceMicros = Math.min(distanceMicros, recent);
    }
    distanceMillis = Math.min(MAX_MILLIS, distanceMicros / 1_000);
    meanMillis = Math.ceilDiv(meanMicros, 1_000);
    timeoutMillis = Math.ceilDiv(meanMicros + 4 * varianceMicros, 1_000);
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
