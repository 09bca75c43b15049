package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One element of a collection, such as a field of a hash, with all that a replica stores of it.
 *
 * @param id the type of the collection, then the name of the element
 */
public record Element(Bytes id, StoredRecord record) {
  public Element {
    Objects.requireNonNull(id);
    if (!record.elements().isEmpty()) {
      throw new IllegalArgumentException("an element with elements");
    }
  }

  /** @param name such as the name of a field */
  public static Bytes id(ValueType type, Bytes name) {
    var id = new byte[name.size() + 1];
    id[0] = (byte) type.ordinal();
    System.arraycopy(name.array(), 0, id, 1, name.size());
    return Bytes.of(id);
  }

  public static Bytes name(Bytes id) {
    return Bytes.of(Arrays.copyOfRange(id.array(), 1, id.size()));
  }

  public Bytes name() {
    return name(id);
  }

  /**
   * Where an element is in a sorted set or a list. The order of these bytes is that of the elements: members are sorted
   * by their scores, then by their names, and items of a list by their names.
   *
   * @param value of a member: its score as {@link dev.torc.protocol.collection.StoredScore}
   */
  public static Bytes order(ValueType type, Bytes name, Payload value) {
    if (type != ValueType.SORTED_SET) {
      return name;
    }
    var order = Arrays.copyOf(value.bytes().array(), value.size() + name.size());
    System.arraycopy(name.array(), 0, order, value.size(), name.size());
    return Bytes.of(order);
  }

  /** The name of the element with this order. */
  public static Bytes name(ValueType type, Bytes order) {
    return type == ValueType.SORTED_SET ? order.slice(StoredScore.BYTES, order.size()) : order;
  }

  /** The latest sibling that is a value. An element is there as long as one of its writes was not deleted. */
  public Optional<Sibling> live(VersionVector deleted, long wallMillis) {
    var siblings = record.siblings();
    for (int i = siblings.size() - 1; i >= 0; i--) {
      if (siblings.get(i).isSeen(deleted, wallMillis)) {
        return Optional.of(siblings.get(i));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether a write that readers see is not within the version. The element may still name writes that its key has
   * deleted, such as an earlier publication.
   */
  public boolean hasChangedSince(VersionVector version, VersionVector deleted) {
    return !version.merge(deleted).covers(record.seenVersion(deleted));
  }

  /** The elements of both lists. Both are sorted by id, as is the result. */
  static List<Element> merge(List<Element> mine, List<Element> theirs) {
    if (theirs.isEmpty()) {
      return mine;
    }
    var merged = new ArrayList<Element>(Math.max(mine.size(), theirs.size()));
    int i = 0;
    int j = 0;
    while (i < mine.size() || j < theirs.size()) {
      int order = i == mine.size() ? 1 : j == theirs.size() ? -1 : mine.get(i).id.compareTo(theirs.get(j).id);
      if (order == 0) {
        merged.add(new Element(mine.get(i).id, mine.get(i++).record.merge(theirs.get(j++).record)));
      } else {
        merged.add(order < 0 ? mine.get(i++) : theirs.get(j++));
      }
    }
    return merged;
  }
}
