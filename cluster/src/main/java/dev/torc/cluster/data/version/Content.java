package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.resp.Decimal;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * What a write stores: a value or a tombstone.
 *
 * @param payload empty in a tombstone, and in a collection. In a count it follows from the counter
 * @param expiresAtMillis wall time from which the value counts as absent; 0: never. A tombstone that replaced an
 *   expired value keeps it.
 * @param collection what the write says of the elements of its key
 * @param counter what the write says of the increments of its key
 */
public record Content(boolean isTombstone, Payload payload, long expiresAtMillis, CollectionState collection,
    Counter counter) {
  public static final long NEVER = 0;
  /** The expiry of a tombstone that replaced a value without one, because the key expired by another sibling. */
  private static final long LONG_AGO = 1;
  public static final Content TOMBSTONE = new Content(true, Bytes.EMPTY, NEVER);

  public Content {
    Objects.requireNonNull(payload);
    if (isTombstone && payload.size() != 0 || expiresAtMillis < 0) {
      throw new IllegalArgumentException("a tombstone with a value, or a negative expiry: " + expiresAtMillis);
    }
    if (!collection.type().isWhole() && payload.size() != 0) {
      throw new IllegalArgumentException("a collection with a value of its own");
    }
    if (counter.isCount() && (isTombstone || collection.type() != ValueType.STRING)) {
      throw new IllegalArgumentException("a count in a tombstone or a collection");
    }
    payload = counter.isCount() ? counter.text() : payload;
    collection = isTombstone && collection.type() == ValueType.JSON
        ? collection.ended(VersionVector.EMPTY)
        : collection;
    collection = collection.equals(CollectionState.NOTHING) ? CollectionState.NOTHING : collection;
    counter = counter.equals(Counter.NONE) ? Counter.NONE : counter;
  }

  public Content(boolean isTombstone, Bytes value, long expiresAtMillis, CollectionState collection) {
    this(isTombstone, value, expiresAtMillis, collection, Counter.NONE);
  }

  public Content(boolean isTombstone, Bytes value, long expiresAtMillis) {
    this(isTombstone, value, expiresAtMillis, CollectionState.NOTHING);
  }

  public static Content of(Bytes value) {
    return new Content(false, value, NEVER);
  }

  public static Content of(Bytes value, long expiresAtMillis) {
    return new Content(false, value, expiresAtMillis);
  }

  /** A string or a document. */
  public static Content of(ValueType type, Bytes value, long expiresAtMillis) {
    return new Content(false, value, expiresAtMillis,
        type == ValueType.STRING ? CollectionState.NOTHING : CollectionState.of(type));
  }

  static Content of(Counter counter, long expiresAtMillis) {
    return new Content(false, Bytes.EMPTY, expiresAtMillis, CollectionState.NOTHING, counter);
  }

  /** A write that adds to the value of the key, whatever it is. The replica that performs it makes a count of it. */
  public static Content adding(long by) {
    return of(Counter.adding(by), NEVER);
  }

  /** The key has elements of this type from now on. */
  public static Content of(CollectionState collection) {
    return new Content(false, Bytes.EMPTY, NEVER, collection);
  }

  /**
   * The last element of the collection was deleted, so the key no longer exists. This deletes no element that was added
   * meanwhile.
   */
  public static Content emptied(ValueType type, long wallMillis) {
    return new Content(true, Bytes.EMPTY, NEVER, CollectionState.of(type)).withExpiry(NEVER, wallMillis);
  }

  /** @throws IllegalStateException in an outline that lacks the bytes */
  public Bytes value() {
    return payload.bytes();
  }

  /** The value as an integer. An outline never lacks the bytes of one. */
  public OptionalLong number() {
    return payload instanceof Bytes text && !isDocument() ? Decimal.parse(text) : OptionalLong.empty();
  }

  public Content with(Payload other) {
    return new Content(isTombstone, other, expiresAtMillis, collection, counter);
  }

  /** Whether the key has elements and no string, or had them until the last one was deleted. */
  public boolean isCollection() {
    return !collection.type().isWhole();
  }

  /** Whether the value is JSON. It is replicated as a string is, but commands on strings refuse it. */
  public boolean isDocument() {
    return collection.type() == ValueType.JSON;
  }

  /** Whether commands on strings may use {@link #value}. */
  public boolean isString() {
    return collection.type() == ValueType.STRING;
  }

  /** Whether this is a string whose bytes are in the elements of its key. */
  public boolean hasSegments() {
    return collection.type() == ValueType.SEGMENTS && !isTombstone;
  }

  /** Whether the value is a number to which replicas add at the same time. */
  public boolean isCount() {
    return counter.isCount();
  }

  /** Whether this is an increment that no replica has performed yet ({@link #adding}). */
  public boolean isIncrement() {
    return isCount() && counter.isUnstamped();
  }

  /** Whether this is the tombstone of a deletion, and not of a value that has expired. */
  boolean isDeletion() {
    return isTombstone && expiresAtMillis == NEVER;
  }

  /** The same value with another expiry, or with none ({@link #NEVER}). */
  public Content withExpiry(long atMillis, long wallMillis) {
    return new Content(isTombstone, payload, atMillis, isCollection()
        ? new CollectionState(collection.type(), collection.deleted(), collection.strong(),
            Math.max(wallMillis, collection.expirySetMillis() + 1), collection.origin())
        : collection,
        isCount() ? counter.withExpirySet(Math.max(wallMillis, counter.expirySetMillis() + 1)) : counter);
  }

  /** This content with what the other one says of the elements. The expiry of a collection that was set last counts. */
  Content join(Content other) {
    boolean isOlder = isCollection() && other.isCollection()
        && collection.expirySetMillis() < other.collection.expirySetMillis();
    return new Content(isTombstone, payload, isOlder ? other.expiresAtMillis : expiresAtMillis,
        isCollection()
            ? collection.join(other.collection)
            : collection.join(other.collection.ended(VersionVector.EMPTY)),
        counter);
  }

  /** This content, which deletes all elements that were written up to {@code past}. */
  Content deleting(VersionVector past) {
    return new Content(isTombstone, payload, expiresAtMillis, collection.deleting(past), counter);
  }

  /**
   * What a replica stores of a write.
   *
   * @param past all writes that the replica has seen
   */
  public Content stamped(Dot dot, VersionVector past) {
    return collection.isReplacing()
        ? new Content(isTombstone, payload, expiresAtMillis, collection.replacing(dot, past), counter)
        : this;
  }

  /** This content with a value of its own, which has deleted these counts. */
  Content deleting(Counter counts) {
    return new Content(isTombstone, payload, expiresAtMillis, collection, counter.join(counts.delete()));
  }

  /** Whether this is the value of an element that a {@link Publication} has written. */
  public boolean isPublished() {
    return collection.hidesElement();
  }

  /**
   * Whether this is the value of an element that readers do not see yet ({@link Publication}).
   *
   * @param deleted as the key's record says it
   */
  public boolean isHidden(VersionVector deleted) {
    return collection.hidesElement() && !deleted.covers(collection.strong());
  }

  public boolean isLive(long wallMillis) {
    return !isTombstone && !isExpired(wallMillis);
  }

  public boolean isExpired(long wallMillis) {
    return expiresAtMillis != NEVER && expiresAtMillis <= wallMillis;
  }

  /**
   * The tombstone that replaces an expired value. It keeps the expiry, so every replica makes the same one.
   *
   * @param past the writes that the replica has seen of the key
   */
  public Content collapsed(VersionVector past) {
    if (collection.hidesElement()) {
      return new Content(true, Bytes.EMPTY, expiresAtMillis);
    }
    return isCount()
        ? new Content(true, Bytes.EMPTY, Math.max(expiresAtMillis, LONG_AGO), collection)
        : new Content(true, Bytes.EMPTY, expiresAtMillis, isCollection() ? collection.ended(past) : collection,
            counter);
  }
}
