package dev.torc.cluster.version;

/** One of the concurrent contents of a key, with the dot of its write. */
public record Sibling(Dot dot, Content content) {
  /**
   * Whether readers see this value of an element.
   *
   * @param deleted as the key's record says it
   */
  public boolean isSeen(VersionVector deleted, long wallMillis) {
    return content.isLive(wallMillis) && !deleted.covers(dot) && !content.isHidden(deleted);
  }

  /** The dot comes first, because it nearly always decides. The compiler's own method begins with the content. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Sibling that && dot.equals(that.dot) && content.equals(that.content);
  }

  @Override
  public int hashCode() {
    return 31 * dot.hashCode() + content.hashCode();
  }

  boolean isForgotten(VersionVector deleted, long hlc) {
    return !content.isTombstone() && dot.hlc() < hlc && content.isHidden(deleted);
  }
}
