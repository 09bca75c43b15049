package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.time.Moment;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Work on the elements of one collection that is too much for one commit: to count them, and to drop those that a
 * deletion of the whole key has removed. A visit waits in the {@link ExpiryIndex}, so it survives a restart. There it
 * has the key of an element that cannot exist.
 *
 * @param fromPlace where the search for deleted elements continues
 */
public record Visit(Key collection, ValueType type, int fromPlace) {
  private static final int ID_BYTES = 2 + Integer.BYTES;
  private static final long SECOND = 1_000;

  /** Empty if the entry with this key is that of a value. */
  public static Optional<Visit> of(Key entry) {
    var id = entry.isElement() ? entry.elementId() : Bytes.EMPTY;
    if (id.size() != ID_BYTES || id.at(0) != ValueType.STRING.ordinal()) {
      return Optional.empty();
    }
    return Optional.of(new Visit(entry.collection(), CollectionCounts.typeOf(id.slice(1, 2)),
        ByteBuffer.wrap(id.array()).getInt(2)));
  }

  /** A visit of all elements that have the type of this one. */
  public static Visit ofAll(Key collection, Key element) {
    return new Visit(collection, CollectionCounts.typeOf(element.elementId()), 0);
  }

  public void planNow(ExpiryIndex expiry, Moment now) {
    expiry.plan(key(), now.wallMillis());
  }

  /**
   * Plans it for one to two seconds from now. All calls of one second share an entry. Meanwhile a node that has sent
   * deleted elements finds that they have arrived.
   */
  public void planSoon(ExpiryIndex expiry, Moment now) {
    expiry.plan(key(), (now.wallMillis() / SECOND + 2) * SECOND);
  }

  private Key key() {
    return collection.element(Bytes.of(ByteBuffer.allocate(ID_BYTES).put((byte) ValueType.STRING.ordinal())
        .put((byte) type.ordinal()).putInt(fromPlace).array()));
  }
}
