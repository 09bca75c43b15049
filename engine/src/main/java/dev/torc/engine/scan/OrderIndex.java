package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.Publication;
import dev.torc.cluster.version.Sibling;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An index of the elements of large collections. It has an entry for each value of an element, and none for a
 * tombstone. It is written in the same batch as the record of the element, so it always matches the records.
 *
 * <p>
 * Sorted sets, lists and streams are in their own order. Fields and members of sets are in the order of their places,
 * as on a page. A field that expires has a second entry, in the order of expiry.
 *
 * <p>
 * A deletion of the whole key writes only the record of the key. So the index still has the deleted elements until they
 * are dropped. An entry has the dot of its value, which tells whether that deletion has removed it. An element with
 * several concurrent values has an entry without a dot for each of them. Then its record decides.
 */
final class OrderIndex {
  /** The entries by expiry are stored as those of this type, which has no elements. */
  static final ValueType EXPIRING = ValueType.STRING;
  private static final byte[] ASK_RECORD = {};
  private static final int DOT_BYTES = 2 * Long.BYTES;
  private static final int PLACE_BYTES = 3;

  private OrderIndex() {}

  /** Where an element with this value is in the index. */
  static Bytes order(ValueType type, Bytes id, Content value) {
    return Selected.Range.isOrdered(type) ? Element.order(type, Element.name(id), value.payload()) : orderByPlace(id);
  }

  /** The same for a field or a member of a set. */
  static Bytes orderByPlace(Bytes id) {
    var order = withPlace(Key.place(id), id.size() - 1);
    System.arraycopy(id.array(), 1, order, PLACE_BYTES, id.size() - 1);
    return Bytes.of(order);
  }

  /** The id of the element with this order. */
  static Bytes id(ValueType type, Bytes order) {
    return Element.id(type,
        Selected.Range.isOrdered(type) ? Element.name(type, order) : order.slice(PLACE_BYTES, order.size()));
  }

  /** The least order of a field or a member of a set with this place. */
  static Bytes at(int place) {
    return Bytes.of(withPlace(place, 0));
  }

  private static byte[] withPlace(int place, int moreBytes) {
    var order = new byte[PLACE_BYTES + moreBytes];
    order[0] = (byte) (place >>> 16);
    order[1] = (byte) (place >>> 8);
    order[2] = (byte) place;
    return order;
  }

  /** The place of a field or a member of a set. */
  static int place(Bytes order) {
    return (order.at(0) & 0xff) << 16 | (order.at(1) & 0xff) << 8 | order.at(2) & 0xff;
  }

  /** Updates the entries of an element after a change of its record. */
  static void write(Tables tables, WriteBatch batch, Key collection, ValueType type, Element before, StoredRecord now)
      throws RocksDBException {
    var entries = entries(collection, type, before.id(), now);
    if (tables.has(Table.ORDER)) {
      for (var former : entries(collection, type, before.id(), before.record())) {
        if (entries.stream().noneMatch(it -> it.key.equals(former.key))) {
          tables.delete(batch, Table.ORDER, former.key.array());
        }
      }
    }
    for (var entry : entries) {
      tables.put(batch, Table.ORDER, entry.key.array(), entry.value.array());
    }
  }

  /** Writes the entries of a collection that had none so far. */
  static void begin(Tables tables, WriteBatch batch, CollectionCount count) throws RocksDBException {
    var head = OrderKey.ofCollection(count.collection(), count.type());
    for (var order : count.orders()) {
      tables.put(batch, Table.ORDER, OrderKey.of(head, order), ASK_RECORD);
    }
    count.onIndexed();
  }

  private record Entry(Bytes key, Bytes value) {}

  private static List<Entry> entries(Key collection, ValueType type, Bytes id, StoredRecord record) {
    var entries = new ArrayList<Entry>(2);
    for (var sibling : record.siblings()) {
      var content = sibling.content();
      if (content.isTombstone()) {
        continue;
      }
      entries.add(entry(collection, type, order(type, id, content),
          record.siblings().size() == 1 ? bytes(sibling) : ASK_RECORD));
      if (type == ValueType.HASH && content.expiresAtMillis() != Content.NEVER) {
        entries.add(entry(collection, EXPIRING,
            Selected.Range.orderOfField(content.expiresAtMillis(), Element.name(id)), ASK_RECORD));
      }
    }
    return entries;
  }

  private static Entry entry(Key collection, ValueType type, Bytes order, byte[] value) {
    return new Entry(Bytes.of(OrderKey.of(OrderKey.ofCollection(collection, type), order)), Bytes.of(value));
  }

  /** The dot of the element's only value, and one more byte if a publication has written it. */
  private static byte[] bytes(Sibling value) {
    return ByteBuffer.allocate(DOT_BYTES + (value.content().isPublished() ? 1 : 0)).putLong(value.dot().actor())
        .putLong(value.dot().hlc()).array();
  }

  /** Empty if the entry has none, or if a publication has written the value. */
  static Optional<Dot> dot(byte[] entry) {
    var bytes = ByteBuffer.wrap(entry);
    return entry.length == DOT_BYTES ? Optional.of(new Dot(bytes.getLong(), bytes.getLong())) : Optional.empty();
  }

  /** What an entry says of its element. */
  static OrderCursor.State state(byte[] entry, VersionVector deleted) {
    if (entry.length == 0) {
      return OrderCursor.State.UNKNOWN;
    }
    var bytes = ByteBuffer.wrap(entry);
    var dot = new Dot(bytes.getLong(), bytes.getLong());
    return deleted.covers(dot) || entry.length > DOT_BYTES && !Publication.of(dot).isShown(deleted)
        ? OrderCursor.State.DEAD
        : OrderCursor.State.LIVE;
  }
}
