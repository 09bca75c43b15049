package dev.torc.cluster.data.version;

/**
 * One of the concurrent contents of a key, with the dot of its write.
 *
 * @param rank decides which sibling of a key is the latest. A plain write has the HLC of its dot, and a value of a
 *   batch inherits the rank of the value that it replaces. For a field of a hash it is the place in the order of
 *   creation. For another element it is the time of the last {@link Purge} that has spared it
 * @param expiryHlc of the batch that has last changed the expiry of this value, or {@link #AS_WRITTEN}. From format 7
 *   on
 */
public record Sibling(Dot dot, Content content, long rank, long expiryHlc) {
  /** The value has the expiry of its own write. */
  public static final long AS_WRITTEN = 0;

  public Sibling(Dot dot, Content content, long rank) {
    this(dot, content, rank, AS_WRITTEN);
  }

  public Sibling(Dot dot, Content content) {
    this(dot, content, dot.hlc());
  }

  /** The same write with another content. */
  public Sibling with(Content other) {
    return new Sibling(dot, other, rank, expiryHlc);
  }

  /** Whether a reader with this version knows the present expiry. */
  public boolean isExpiryKnownTo(VersionVector version) {
    return expiryHlc == AS_WRITTEN || expiryHlc <= version.hlcOf(Dot.BATCHES);
  }

  /** Compares ranks. At equal ranks a plain write follows a batch, because {@link Dot#BATCHES} is the least actor. */
  public static int byRank(Sibling one, Sibling other) {
    int order = Long.compareUnsigned(one.rank, other.rank);
    order = order != 0 ? order : Long.compareUnsigned(one.dot.actor(), other.dot.actor());
    return order != 0 ? order : one.dot.compareTo(other.dot);
  }

  /**
   * Whether readers see this value of an element.
   *
   * @param deleted as the key's record says it
   */
  public boolean isSeen(VersionVector deleted, long wallMillis) {
    return content.isLive(wallMillis) && !Purge.hasDeleted(deleted, this) && !content.isHidden(deleted);
  }

  /** The dot comes first, because it nearly always decides. The compiler's own method begins with the content. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Sibling that && dot.equals(that.dot) && rank == that.rank
        && expiryHlc == that.expiryHlc && content.equals(that.content);
  }

  @Override
  public int hashCode() {
    return 31 * dot.hashCode() + content.hashCode();
  }

  boolean isForgotten(VersionVector deleted, long hlc) {
    return !content.isTombstone() && dot.hlc() < hlc && content.isHidden(deleted);
  }
}
