package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.time.ByteTime;
import dev.torc.cluster.data.version.SiblingLimits;

/**
 * @param timeoutMillis timeout of a request, without the time for large values
 * @param maxTimeoutMillis timeout of a request with large values, at most
 * @param speculateAfterMillis when another replica is asked because one is late, at most and beyond the round trip;
 *   earlier if the usual latency of that replica is lower
 * @param versionOnlyAboveBytes a replica sends larger values only if it is the first one asked; the others send their
 *   version
 * @param maxOpen open operations, at most; further requests are refused as busy. The admission keeps clients at half of
 *   it, which leaves room for peers and for slow replicas
 * @param maxSkewMillis how far the clocks of two machines may differ
 * @param siblings limits for the siblings of a key
 * @param hintAfterMillis after this time without an answer, beyond the round trip, another node holds a hint for it; at
 *   most half of a request's timeout
 * @param sumOnlyAboveElements a replica sends a page with more elements only if it is the first one asked; the others
 *   send their sum
 */
public record CoordinatorConfig(long timeoutMillis, long speculateAfterMillis, int versionOnlyAboveBytes, int maxOpen,
    long maxSkewMillis, SiblingLimits siblings, long hintAfterMillis, long maxTimeoutMillis, int sumOnlyAboveElements) {
  private static final long HINT_AFTER_MILLIS = 500;
  /** Fewer elements cost less than the further round trip that different sums need. */
  private static final int SUM_ONLY_ABOVE_ELEMENTS = 8;

  public CoordinatorConfig(long timeoutMillis, long speculateAfterMillis, int versionOnlyAboveBytes, int maxOpen,
      long maxSkewMillis, SiblingLimits siblings, long hintAfterMillis, long maxTimeoutMillis) {
    this(timeoutMillis, speculateAfterMillis, versionOnlyAboveBytes, maxOpen, maxSkewMillis, siblings, hintAfterMillis,
        maxTimeoutMillis, SUM_ONLY_ABOVE_ELEMENTS);
  }

  public CoordinatorConfig(long timeoutMillis, long speculateAfterMillis, int versionOnlyAboveBytes, int maxOpen,
      long maxSkewMillis) {
    this(timeoutMillis, speculateAfterMillis, versionOnlyAboveBytes, maxOpen, maxSkewMillis, SiblingLimits.NONE,
        HINT_AFTER_MILLIS, timeoutMillis);
  }

  public CoordinatorConfig {
    if (timeoutMillis < 1 || speculateAfterMillis < 1 || versionOnlyAboveBytes < 0 || maxOpen < 1
        || maxSkewMillis < 1 || hintAfterMillis < 1 || maxTimeoutMillis < 1 || sumOnlyAboveElements < 0) {
      throw new IllegalArgumentException("a coordinator's limits must be positive");
    }
  }

  /** How far the rank of a batch's value may be behind its dot. A plain write within its timeout ranks above it. */
  public long rankLagMillis() {
    return timeoutMillis + maxSkewMillis;
  }

  /** How much longer than {@code millis} an operation may take for values of this size. */
  long extraMillis(long millis, long bytes) {
    return Math.clamp(maxTimeoutMillis - millis, 0, ByteTime.millis(bytes));
  }
}
