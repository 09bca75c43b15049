package dev.torc.cluster.repair.hint;

import dev.torc.cluster.data.storage.HintQuota;

/**
 * The limits of hints.
 *
 * @param maxAgeMillis a hint goes to another replica of its key when nothing was added to it for so long
 * @param maxBytes of all hints together; see {@link HintQuota}
 * @param maxSendMillis after this time no copy of a sent hint arrives any more, however large it is; the removal of
 *   deletions relies on that
 */
public record HintLimits(long maxAgeMillis, long maxBytes, long maxSendMillis) {
  public HintLimits {
    if (maxAgeMillis < 1 || maxBytes < 0 || maxSendMillis < Transfer.TIMEOUT_MILLIS) {
      throw new IllegalArgumentException("a limit of hints is too low: age " + maxAgeMillis + " ms, " + maxBytes
          + " bytes, sending " + maxSendMillis + " ms (at least " + Transfer.TIMEOUT_MILLIS + ")");
    }
  }

  public HintQuota quota() {
    return new HintQuota(maxBytes);
  }
}
