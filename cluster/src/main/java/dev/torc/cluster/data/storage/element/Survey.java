package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Purge;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a replica answers about the elements of a collection without sending all of them ({@link Selected.Range}). If
 * two replicas have the same sum, they have the same elements. Then each of them can answer alone.
 *
 * @param isCounted false while the replica still counts the elements, or those before a position. Then it has no sum
 * @param sum of all elements that no deletion of the whole key has removed ({@link #hash})
 * @param count of the elements that the replica passed before the first one in {@code listed}
 * @param listed elements of the range, in the order that was asked for
 * @param next where the next page begins, or ends if the order is reversed; empty if there is none
 * @param changed ids of elements that have changed here a moment ago. Other replicas may not have the same yet
 */
public record Survey(boolean isCounted, long sum, long count, List<Element> listed, Optional<Bytes> next,
    List<Bytes> changed) {
  /** In the answer to a {@link dev.torc.cluster.data.storage.StoreStep.Look} that asks for no range. */
  public static final Survey NONE = new Survey(true, 0, 0, List.of(), Optional.empty(), List.of());

  public Survey {
    listed = List.copyOf(listed);
    changed = List.copyOf(changed);
  }

  /**
   * What an element adds to the sum by exclusive or. Elements that a deletion of the whole key has removed add nothing,
   * because each replica replaces them by tombstones at another time. Of a stream only live elements count, so a
   * trimming changes the sum as it changes the checksum.
   *
   * @param deleted by the record of the key
   */
  public static long hash(Key element, StoredRecord record, VersionVector deleted) {
    return hash(element, element.elementId(), record, deleted);
  }

  /** The same for a caller that has the id of the element. */
  public static long hash(Key element, Bytes id, StoredRecord record, VersionVector deleted) {
    if (id.at(0) == ValueType.STREAM.ordinal()) {
      return Summary.term(id, record, deleted);
    }
    return Purge.hasDeleted(deleted, record.version()) ? RecordHash.NONE : RecordHash.of(element, record);
  }

  public Survey withSum(long newSum) {
    return new Survey(isCounted, newSum, count, listed, next, changed);
  }

  /** As {@link StoredRecord#heldBytes}. */
  public long heldBytes() {
    long bytes = next.isPresent() ? next.get().size() : 0;
    for (int i = 0; i < listed.size(); i++) {
      bytes += listed.get(i).id().size() + listed.get(i).record().heldBytes();
    }
    return bytes;
  }

  /** The least order behind this one. */
  public static Bytes behind(Bytes order) {
    return Bytes.of(Arrays.copyOf(order.array(), order.size() + 1));
  }
}
