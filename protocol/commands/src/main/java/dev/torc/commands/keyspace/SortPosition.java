package dev.torc.commands.keyspace;

import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import java.util.Arrays;

/** A position among the elements of a sorted set or a list, which are sorted by their order and then by their name. */
public record SortPosition(Bytes order, Bytes name) implements Comparable<SortPosition> {
  /** No element is before it. */
  public static final SortPosition FIRST = new SortPosition(Bytes.EMPTY, Bytes.EMPTY);
  /** All elements are before it, because no score has these bytes. */
  public static final SortPosition END = new SortPosition(BigEndian.of(-1), Bytes.EMPTY);

  /** Before all elements with this order. */
  public static SortPosition before(Bytes order) {
    return new SortPosition(order, Bytes.EMPTY);
  }

  /** Behind all elements with this order. */
  public static SortPosition behind(Bytes order) {
    return before(following(order));
  }

  /** The least position behind this one. */
  public SortPosition next() {
    return new SortPosition(order, following(name));
  }

  private static Bytes following(Bytes bytes) {
    return Bytes.of(Arrays.copyOf(bytes.array(), bytes.size() + 1));
  }

  @Override
  public int compareTo(SortPosition other) {
    int byOrder = order.compareTo(other.order);
    return byOrder != 0 ? byOrder : name.compareTo(other.name);
  }
}
