package dev.torc.cluster.network.message;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Outlines;
import java.util.Objects;
import java.util.Optional;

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
 * @param holder a replica that must answer, and that holds the answer before the client gets it ({@link ElementProof})
 * @param isOfWrite whether the read is a step of a merged write
 */
public record ReadBound(Context after, long maxStaleMillis, boolean latestOnly, int provesReaped,
    int outlineAboveBytes, Optional<NodeId> holder, boolean isOfWrite) {
  public static final long ANY_AGE = -1;

  /** One command has up to so many reads open. */
  private static final int CONCURRENT_READS = 256;

  public ReadBound {
    Objects.requireNonNull(after);
    if (maxStaleMillis < ANY_AGE || provesReaped < 0) {
      throw new IllegalArgumentException("a bound of " + maxStaleMillis + " ms, " + provesReaped + " replicas");
    }
  }

  public ReadBound(Context after, long maxStaleMillis, boolean latestOnly) {
    this(after, maxStaleMillis, latestOnly, 0, Outlines.WHOLE, Optional.empty(), false);
  }

  /** For a read that follows no client's writes. Only the conflict rule of the key holds for it. */
  public static ReadBound of(boolean latestOnly) {
    return new ReadBound(Context.NOTHING, ANY_AGE, latestOnly);
  }

  /** The same bound with another context. */
  public ReadBound covering(Context context, int provenReapedBy) {
    return new ReadBound(context, maxStaleMillis, latestOnly, provenReapedBy, outlineAboveBytes, holder, isOfWrite);
  }

  public ReadBound heldBy(NodeId replica) {
    return new ReadBound(after, maxStaleMillis, latestOnly, provesReaped, outlineAboveBytes, Optional.of(replica),
        isOfWrite);
  }

  public ReadBound ofWrite() {
    return new ReadBound(after, maxStaleMillis, latestOnly, provesReaped, outlineAboveBytes, holder, true);
  }

  /** The same bound with another threshold. */
  public ReadBound outlining(int aboveBytes) {
    return new ReadBound(after, maxStaleMillis, latestOnly, provesReaped, aboveBytes, holder, isOfWrite);
  }

  /** The same for a reader that needs no value, and reads so many records. Smaller values save a repair one read. */
  public ReadBound withoutValues(int records) {
    return outlining(Outlines.thresholdFor((long) records * CONCURRENT_READS));
  }
}
