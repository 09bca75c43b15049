package dev.torc.cluster.data.version;

import dev.torc.protocol.collection.ValueType;
import java.util.Objects;

/**
 * What the record of a key says of the elements below it. Each element has a record of its own, and its writes merge
 * there. So the record of the key only says which of these writes a deletion of the whole key has removed.
 *
 * <p>
 * Each ordinary write of an element also writes the record of the key, with the same dot. So the version of that record
 * covers all elements, and a deletion covers what it has seen. An element that was added at the same time stays.
 *
 * @param type {@link ValueType#NONE} if the key has a string or was deleted. Then this keeps what a later collection
 *   must know
 * @param deleted the writes of elements that deletions have removed
 * @param strong the writes of elements by strong operations. They do not write the record of the key with their dot
 * @param expirySetMillis when the expiry of the whole key was set or removed last. Of concurrent values, the latest
 *   expiry counts
 * @param origin the write that replaced the whole collection last, or {@link #NO_ORIGIN}. If two writes replace it at
 *   the same time, the later one deletes what the other one has written
 */
public record CollectionState(ValueType type, VersionVector deleted, VersionVector strong, long expirySetMillis,
    Dot origin) {
  /** The collection came into being element by element. */
  public static final Dot NO_ORIGIN = new Dot(0, 0);
  /** The write itself, until a replica has given it a dot. */
  private static final Dot THIS_WRITE = new Dot(0, 1);
  /** Of a key that never had elements. */
  public static final CollectionState NOTHING = new CollectionState(ValueType.STRING, VersionVector.EMPTY,
      VersionVector.EMPTY, 0);

  public CollectionState {
    Objects.requireNonNull(type);
    Objects.requireNonNull(deleted);
    Objects.requireNonNull(strong);
    Objects.requireNonNull(origin);
    if (expirySetMillis < 0) {
      throw new IllegalArgumentException("an expiry that was set at " + expirySetMillis);
    }
  }

  public CollectionState(ValueType type, VersionVector deleted, VersionVector strong, long expirySetMillis) {
    this(type, deleted, strong, expirySetMillis, NO_ORIGIN);
  }

  public static CollectionState of(ValueType type) {
    return new CollectionState(type, VersionVector.EMPTY, VersionVector.EMPTY, 0);
  }

  /** The same in a write that replaces the whole collection. */
  public CollectionState replacing() {
    return new CollectionState(type, deleted, strong, expirySetMillis, THIS_WRITE);
  }

  public boolean isReplacing() { return origin.equals(THIS_WRITE); }

  /**
   * What a replica stores of a write that replaces the whole collection.
   *
   * @param past all writes that the replica has seen
   */
  CollectionState replacing(Dot dot, VersionVector past) {
    return new CollectionState(type, deleted.merge(past), strong, expirySetMillis, dot);
  }

  /** Whether this says nothing of a key, but hides the value of an element ({@link Publication}). */
  boolean hidesElement() {
    return type == ValueType.STRING && strong.size() > 0;
  }

  /** Whether the elements of this type depend on each other. Such a collection has an origin from its beginning. */
  public static boolean isIndivisible(ValueType type) {
    return type == ValueType.STREAM || type == ValueType.SEGMENTS;
  }

  /**
   * Whether a deletion has removed the beginning of an indivisible collection beside a batch that wrote it. The
   * elements of that batch alone are no value, so the deletion follows it.
   */
  boolean isBroken() { return isIndivisible(type) && origin.equals(NO_ORIGIN); }

  /** Whether the later deletions differ from the earlier ones only by trimmed entries of a stream. */
  public static boolean isTrimming(VersionVector earlier, VersionVector later) {
    long trimmed = later.hlcOf(Dot.ENTRIES);
    return trimmed > earlier.hlcOf(Dot.ENTRIES) && earlier.with(new Dot(Dot.ENTRIES, trimmed)).equals(later);
  }

  /** What both say together, with the type of this one. */
  CollectionState join(CollectionState other) {
    var both = deleted.merge(other.deleted);
    var mine = both.covers(origin) ? NO_ORIGIN : origin;
    var theirs = both.covers(other.origin) ? NO_ORIGIN : other.origin;
    boolean isMineLater = mine.compareTo(theirs) >= 0;
    var earlier = isMineLater ? theirs : mine;
    return new CollectionState(type, earlier.equals(NO_ORIGIN) || mine.equals(theirs)
        ? both
        : both.merge(VersionVector.of(earlier)), strong.merge(other.strong),
        Math.max(expirySetMillis, other.expirySetMillis), isMineLater ? mine : theirs);
  }

  /** The same, but all elements that were written up to {@code past} are deleted. */
  public CollectionState deleting(VersionVector past) {
    return new CollectionState(type, deleted.merge(past), strong, expirySetMillis, origin);
  }

  /** After the end of the collection. It deletes all elements that were written up to {@code past}. */
  CollectionState ended(VersionVector past) {
    return new CollectionState(ValueType.STRING, deleted.merge(strong).merge(past), VersionVector.EMPTY, 0);
  }
}
