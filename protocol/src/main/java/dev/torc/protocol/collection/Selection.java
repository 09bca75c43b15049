package dev.torc.protocol.collection;

/**
 * The members that ZRANGE and its relatives return.
 *
 * @param range in a reversed selection by index, the positions count from the highest score
 * @param isReversed whether the highest score comes first
 * @param offset how many members of the range to skip. A negative number skips all
 * @param count how many members to return; a negative number for all
 */
public record Selection(MemberRange range, boolean isReversed, long offset, long count) {
  /** All members of the range. */
  public Selection(MemberRange range, boolean isReversed) {
    this(range, isReversed, 0, -1);
  }
}
