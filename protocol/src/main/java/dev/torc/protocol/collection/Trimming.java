package dev.torc.protocol.collection;

import java.util.Optional;

/**
 * Which entries XTRIM and XADD remove from the beginning of a stream.
 *
 * @param maxLength how many entries may stay
 * @param minId the entries before it are removed
 * @param isApproximate whether entries are removed only in whole {@link #STEP}s
 * @param limit how many entries are removed at most
 * @param references empty if the command has no such option
 */
public record Trimming(long maxLength, StreamId minId, boolean isApproximate, long limit,
    Optional<References> references) {
  /** Redis packs so many entries into one node, unless it is configured otherwise. */
  public static final int STEP = 100;
  /** Of an approximate trimming without LIMIT. */
  public static final long USUAL_LIMIT = 10_000;
  public static final Trimming NONE = new Trimming(Long.MAX_VALUE, StreamId.ZERO, false, Long.MAX_VALUE,
      Optional.empty());
}
