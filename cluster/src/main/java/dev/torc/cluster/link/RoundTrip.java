package dev.torc.cluster.link;

import java.util.Arrays;

/** The round-trip time of a link and its variance, from the times of its pings (RFC 6298). */
final class RoundTrip {
  /** No time that derives from the estimate grows beyond this one. */
  static final long MAX_MILLIS = 1_000;
  private static final int RECENT = 4;

  private final long[] recentMicros = new long[RECENT];
  private long samples;
  private long meanMicros;
  private long varianceMicros;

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
  }

  /** The least of the recent samples, so that a busy peer does not seem far. 0 before the first one. */
  long distanceMicros() {
    long least = Long.MAX_VALUE;
    for (long micros : recentMicros) {
      least = Math.min(least, micros);
    }
    return least;
  }

  /** The time within which the answer to a ping is expected. */
  long timeoutMillis() {
    return Math.min(MAX_MILLIS, Math.ceilDiv(meanMicros + 4 * varianceMicros, 1_000));
  }
}
