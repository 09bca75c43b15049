package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of {@link Table#ORDER}. They begin with the slot and the position of the collection, as its elements do.
 * Then follow its database, the length of its name, its name and its type. These bytes are the same for all elements of
 * one collection, and no other collection has them. They are also the key of its row in {@link Table#SUMMARIES}. The
 * rest is the order of the element.
 */
public final class OrderKey {
  private static final int HEAD = 8;

  private OrderKey() {}

  /** What the keys of all elements of this collection begin with. */
  public static byte[] ofCollection(Key collection, ValueType type) {
    var name = collection.bytes();
    return ByteBuffer.allocate(HEAD + 1 + Integer.BYTES + name.size() + 1)
        .putLong((long) (DiskKey.OUTSIDE | collection.slot()) << 48 | collection.firstElement())
        .put((byte) collection.database()).putInt(name.size()).put(name.array()).put((byte) type.ordinal()).array();
  }

  public static byte[] of(byte[] collection, Bytes order) {
    var key = Arrays.copyOf(collection, collection.length + order.size());
    System.arraycopy(order.array(), 0, key, collection.length, order.size());
    return key;
  }

  /** The least key behind those of the collection. */
  public static byte[] behind(byte[] collection) {
    var end = collection.clone();
    end[end.length - 1]++;
    return end;
  }

  /** The order of an element in its collection. */
  public static Bytes order(byte[] key, byte[] collection) {
    return Bytes.of(Arrays.copyOfRange(key, collection.length, key.length));
  }
}
