package dev.torc.cluster.data.version;

import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Objects;

/**
 * What a write stores for one element of a collection.
 *
 * @param id as in {@link Element}
 */
public record ElementWrite(Bytes id, Content content) {
  public ElementWrite {
    Objects.requireNonNull(id);
    Objects.requireNonNull(content);
  }

  /** @throws IllegalArgumentException if the writes are not sorted by id, or an element is there twice */
  public static List<ElementWrite> checked(List<ElementWrite> writes) {
    for (int i = 1; i < writes.size(); i++) {
      if (writes.get(i - 1).id.compareTo(writes.get(i).id) >= 0) {
        throw new IllegalArgumentException("the write of an element is out of order");
      }
    }
    return List.copyOf(writes);
  }

  /** The bytes of the ids and values. */
  public static long bytes(List<ElementWrite> writes) {
    long bytes = 0;
    for (var write : writes) {
      bytes += write.id.size() + write.content.value().size();
    }
    return bytes;
  }
}
