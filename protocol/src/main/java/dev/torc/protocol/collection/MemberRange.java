package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;

/** A range of the members of a sorted set. */
public sealed interface MemberRange {
  /** @param range counts from the lowest score */
  record ByIndex(IndexRange range) implements MemberRange {}

  /** All scores between two bounds, which may be infinite. */
  record ByScore(double min, boolean isMinExcluded, double max, boolean isMaxExcluded) implements MemberRange {}

  /** All members between two bounds. All members must have the same score, as in Redis. */
  record ByLex(LexBound min, LexBound max) implements MemberRange {}

  /** A bound of a lexicographical range. */
  sealed interface LexBound {
    LexBound LEAST = new Least();
    LexBound GREATEST = new Greatest();

    /** {@code -}: below all members. */
    record Least() implements LexBound {}

    /** {@code +}: above all members. */
    record Greatest() implements LexBound {}

    /** {@code [a} or {@code (a}. */
    record At(Bytes member, boolean isExcluded) implements LexBound {}
  }
}
