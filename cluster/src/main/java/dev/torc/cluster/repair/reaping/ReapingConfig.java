package dev.torc.cluster.repair.reaping;

/**
 * The settings for the removal of deletions.
 *
 * @param graceMillis how old a deletion must be; at least three times the longest request, so that no copy of an
 *   earlier write is still on its way
 * @param lateMillis how long after all replicas hold a deletion a copy of an earlier write may still arrive; 0: it
 *   cannot
 * @param intervalMillis between two rounds
 * @param timeoutMillis for each request to a replica
 * @param pageKeys how many keys are listed and looked at together
 */
public record ReapingConfig(long graceMillis, long lateMillis, long intervalMillis, long timeoutMillis, int pageKeys) {
  public ReapingConfig {
    if (graceMillis < 3 * timeoutMillis || lateMillis < 0 || intervalMillis < 1 || timeoutMillis < 1 || pageKeys < 1) {
      throw new IllegalArgumentException(
          "a setting of reaping is too low: grace " + graceMillis + " ms, late " + lateMillis + " ms, interval "
              + intervalMillis + " ms, timeout "
              + timeoutMillis + " ms, " + pageKeys + " keys");
    }
  }
}
