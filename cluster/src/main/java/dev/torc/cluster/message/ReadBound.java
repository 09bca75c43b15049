package dev.torc.cluster.message;

import dev.torc.cluster.version.Context;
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
 */
public record ReadBound(Context after, long maxStaleMillis, boolean latestOnly, int provesReaped) {
  public static final long ANY_AGE = -1;
  public static final ReadBound NONE = new ReadBound(Context.NOTHING, ANY_AGE, false);

  public ReadBound {
    Objects.requireNonNull(after);
    if (maxStaleMillis < ANY_AGE || provesReaped < 0) {
      throw new IllegalArgumentException("a bound of " + maxStaleMillis + " ms, " + provesReaped + " replicas");
    }
  }

  public ReadBound(Context after, long maxStaleMillis, boolean latestOnly) {
    this(after, maxStaleMillis, latestOnly, 0);
  }
}
