package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.engine.table.OrderKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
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
 * are dropped. An {@link IndexEntry} has the dot of its value, which tells whether that deletion has removed it. An
 * element with several concurrent values has an entry without a dot for each of them. Then its record decides.
 */
final class OrderIndex {
  /** The entries by expiry are stored as those of this type, which has no elements. */
  static final ValueType EXPIRING = ValueType.STRING;
  private static final int PLACE_BYTES = 3;

  private OrderIndex() {}

  /** Where an element with this value is in the index. */
  static Bytes order(ValueType type, Bytes id, Content value) {
    return Selected.Range.isOrdered(type)
        ? Element.order(type, Element.name(id), value.payload())
        : Selected.Range.orderByPlace(id);
  }

  /** The id of the element with this order. */
  static Bytes id(ValueType type, Bytes order) {
    return Element.id(type,
        Selected.Range.isOrdered(type) ? Element.name(type, order) : nameByPlace(order));
  }

  static Bytes nameByPlace(Bytes order) {
    return order.slice(PLACE_BYTES, order.size());
  }

  /** The least order of a field or a member of a set with this place. */
  static Bytes at(int place) {
    return Bytes.of(new byte[] {(byte) (place >>> 16), (byte) (place >>> 8), (byte) place});
  }

  /** The place of a field or a member of a set. */
  static int place(Bytes order) {
    return (order.at(0) & 0xff) << 16 | (order.at(1) & 0xff) << 8 | order.at(2) & 0xff;
  }

  /**
   * Updates the entries of an element after a change of its record.
   *
   * @param format of the cluster
   */
  static void write(Tables tables, WriteBatch batch, Key collection, ValueType type, Element before, StoredRecord now,
      int format) throws RocksDBException {
    var entries = entries(collection, type, before.id(), now, IndexEntry.of(type, now, format));
    if (tables.has(Table.ORDER)) {
      for (var former : entries(collection, type, before.id(), before.record(), IndexEntry.ASK_RECORD)) {
        if (!has(entries, former.key)) {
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
      tables.put(batch, Table.ORDER, OrderKey.of(head, order), IndexEntry.ASK_RECORD);
    }
    count.onIndexed();
  }

  private record Entry(Bytes key, Bytes value) {}

  private static boolean has(List<Entry> entries, Bytes key) {
    for (var entry : entries) {
      if (entry.key.equals(key)) {
        return true;
      }
    }
    return false;
  }

  private static List<Entry> entries(Key collection, ValueType type, Bytes id, StoredRecord record, byte[] value) {
    var entries = new ArrayList<Entry>(2);
    for (var sibling : record.siblings()) {
      var content = sibling.content();
      if (content.isTombstone()) {
        continue;
      }
      entries.add(entry(collection, type, order(type, id, content), value));
      if (type == ValueType.HASH && content.expiresAtMillis() != Content.NEVER) {
        entries.add(entry(collection, EXPIRING,
            Selected.Range.orderOfField(content.expiresAtMillis(), Element.name(id)), IndexEntry.ASK_RECORD));
      }
    }
    return entries;
  }

  private static Entry entry(Key collection, ValueType type, Bytes order, byte[] value) {
    return new Entry(Bytes.of(OrderKey.of(OrderKey.ofCollection(collection, type), order)), Bytes.of(value));
  }
}
