package dev.torc.cluster.data.version;

import dev.torc.protocol.collection.ValueType;

/**
 * Elements that readers see all at once, however many they are. They are written one after the other, each beside the
 * value that readers see, and stay hidden. Then one write of the key's record shows them.
 *
 * <p>
 * Each hidden value names the {@code mark}. It is hidden until the key's record says that the mark was deleted. Marks
 * and hidden values have actors of their own. So the version of the key's record does not cover them, and no deletion
 * removes them before they are seen. The write that shows them notes them as it notes strong operations
 * ({@link CollectionState#strong}), so that the next deletion of the key covers them.
 *
 * @param mark has the time at which the publication began, and an actor that no other open publication has
 */
public record Publication(Dot mark) {
  public Publication {
    if (mark.actor() <= 0 || mark.hlc() <= 0) {
      throw new IllegalArgumentException("the mark of a publication: " + mark);
    }
  }

  /** @param random a positive number that no other publication has */
  public static Publication begin(long random, long hlc) {
    return new Publication(new Dot(Dot.isReserved(random) ? Long.MAX_VALUE : random, hlc));
  }

  /** A later one with the same actors, at this time if possible. */
  public Publication next(long hlc) {
    return begin(mark.actor(), Math.max(hlc, mark.hlc() + 1));
  }

  /** Whether the record of a key names the actors of this one. */
  public boolean isKnownTo(StoredRecord key) {
    return key.deletedForGood().indexOf(mark.actor()) >= 0;
  }

  /** Whether the record of a key has deleted all values that the actors of this one have shown there. */
  public boolean isOverIn(StoredRecord key) {
    long actor = dot().actor();
    return key.deletedForGood().hlcOf(actor) >= key.written().hlcOf(actor);
  }

  /** The dot of all hidden values. Writing one of them again changes nothing. */
  public Dot dot() {
    return new Dot(~mark.actor(), mark.hlc());
  }

  /** The publication whose hidden values have this dot. */
  public static Publication of(Dot dot) {
    return new Publication(new Dot(~dot.actor(), dot.hlc()));
  }

  /** @param deleted as the key's record says it */
  public boolean isShown(VersionVector deleted) {
    return deleted.covers(mark);
  }

  /** What a write says of the key when it writes hidden elements. */
  public CollectionState preparing(ValueType type) {
    return new CollectionState(type, VersionVector.EMPTY, VersionVector.of(mark), 0);
  }

  /** The publication whose elements a write with this content prepares. */
  public static Publication of(CollectionState preparing) {
    return new Publication(preparing.strong().greatest());
  }

  /** What an element stores. */
  Content hidden(Content value) {
    return new Content(value.isTombstone(), value.value(), value.expiresAtMillis(), preparing(ValueType.STRING));
  }

  /** What the write says of the key that shows the elements. */
  public CollectionState shown(ValueType type) {
    return new CollectionState(type, VersionVector.of(mark), VersionVector.of(dot()), 0, dot());
  }
}
