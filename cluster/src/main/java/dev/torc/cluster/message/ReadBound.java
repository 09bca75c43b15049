package dev.torc.cluster.message;

import dev.torc.cluster.version.Context;
import dev.torc.cluster.version.Outlines;
import java.util.Objects;

/**
 * What the answer of a read must contain, in addition to its level.
 *
 * @param after the answer covers this context
 * @param maxStaleMillis the answer contains all that a quorum had acknowledged this long ago; {@link #ANY_AGE} for no
 *   bound
 * @param latestOnly whether only the latest of concurrent values is kept
 * @param provesReaped if this many replicas lack {@code after}, it was deleted and reaped, and the answer is valid
 *   without it; 0 if no number proves that
 * @param outlineAboveBytes the answer may omit larger values ({@link Outlines})
 */
public record ReadBound(Context after, long maxStaleMillis, boolean latestOnly, int provesReaped,
    int outlineAboveBytes) {
  public static final long ANY_AGE = -1;
  public static final ReadBound NONE = new ReadBound(Context.NOTHING, ANY_AGE, false);

  /** One command has up to so many reads open. */
  private static final int CONCURRENT_READS = 256;

  public ReadBound {
    Objects.requireNonNull(after);
    if (maxStaleMillis < ANY_AGE || provesReaped < 0) {
      throw new IllegalArgumentException("a bound of " + maxStaleMillis + " ms, " + provesReaped + " replicas");
    }
  }

  public ReadBound(Context after, long maxStaleMillis, boolean latestOnly) {
    this(after, maxStaleMillis, latestOnly, 0);
  }

  public ReadBound(Context after, long maxStaleMillis, boolean latestOnly, int provesReaped) {
    this(after, maxStaleMillis, latestOnly, provesReaped, Outlines.WHOLE);
  }

  /** The same bound with another threshold. */
  public ReadBound outlining(int aboveBytes) {
    return new ReadBound(after, maxStaleMillis, latestOnly, provesReaped, aboveBytes);
  }

  /** The same for a reader that needs no value, and reads so many records. Smaller values save a repair one read. */
  public ReadBound withoutValues(int records) {
    return outlining(Outlines.thresholdFor((long) records * CONCURRENT_READS));
  }
}
