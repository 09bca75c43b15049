package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * Work on the elements of one collection that is too much for one commit: to count them, and to drop those that a
 * deletion of the whole key has removed. A visit waits in the {@link ExpiryIndex}, so it survives a restart. There it
 * has the key of an element that cannot exist.
 *
 * <pre>
 * value = nothing        format 5 has stored it
 *       | flags order    1: it has an order, 2: it is repeated
 * </pre>
 *
 * @param fromOrder where the search continues in the index; empty if it has gone on to the records
 * @param fromPlace where the search continues in the records
 * @param isRepeated whether elements were deleted after it was planned. They may lie before the search
 */
public record Visit(Key collection, ValueType type, Optional<Bytes> fromOrder, int fromPlace, boolean isRepeated) {
  private static final int ID_BYTES = 2 + Integer.BYTES;
  private static final int HAS_ORDER = 1;
  private static final int REPEATED = 2;

  /** Drops an element if the root has deleted it. */
  public interface Dropper {
    /** @param record null if the search has not read it */
    boolean drops(Key element, StoredRecord record) throws RocksDBException;
  }

  /** Empty if the entry is that of a value. */
  public static Optional<Visit> of(ExpiryIndex.Due entry) {
    var id = entry.key().isElement() ? entry.key().elementId() : Bytes.EMPTY;
    if (id.size() != ID_BYTES || id.at(0) != ValueType.STRING.ordinal()) {
      return Optional.empty();
    }
    var value = entry.value();
    int flags = value.size() == 0 ? 0 : value.at(0);
    return Optional.of(new Visit(entry.key().collection(), CollectionCounts.typeOf(id.slice(1, 2)),
        (flags & HAS_ORDER) == 0 ? Optional.empty() : Optional.of(value.slice(1, value.size())),
        ByteBuffer.wrap(id.array()).getInt(2), (flags & REPEATED) != 0));
  }

  /** A visit of all elements that have the type of this one. */
  public static Visit ofAll(Key collection, Key element) {
    return ofAll(collection, CollectionCounts.typeOf(element.elementId()));
  }

  static Visit ofAll(Key collection, ValueType type) {
    return new Visit(collection, type, Optional.of(Bytes.EMPTY), 0, false);
  }

  /** A new visit of the same elements. */
  public Visit anew() {
    return ofAll(collection, type);
  }

  Visit inIndex(Bytes order) {
    return new Visit(collection, type, Optional.of(order), 0, isRepeated);
  }

  Visit inRecords(int place) {
    return new Visit(collection, type, Optional.empty(), place, isRepeated);
  }

  /** A visit that also finds what was deleted until now. */
  Visit repeated() {
    return equals(anew()) ? this : new Visit(collection, type, fromOrder, fromPlace, true);
  }

  Key key() {
    return collection.element(Bytes.of(ByteBuffer.allocate(ID_BYTES).put((byte) ValueType.STRING.ordinal())
        .put((byte) type.ordinal()).putInt(fromPlace).array()));
  }

  byte[] value() {
    var order = fromOrder.orElse(Bytes.EMPTY);
    return ByteBuffer.allocate(1 + order.size())
        .put((byte) ((fromOrder.isPresent() ? HAS_ORDER : 0) | (isRepeated ? REPEATED : 0))).put(order.array()).array();
  }
}
