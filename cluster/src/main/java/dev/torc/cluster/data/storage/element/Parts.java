package dev.torc.cluster.data.storage.element;

import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * A store keeps a key and each element of its collection as records of their own. For a step, they are put together
 * into one record, and taken apart afterwards. A part that has not changed stays the same object.
 */
public final class Parts {
  private Parts() {}

  /** @param stored the record of an element; {@link StoredRecord#EMPTY} if there is none */
  public static StoredRecord together(StoredRecord own, List<Bytes> ids, Function<Bytes, StoredRecord> stored) {
    if (ids.isEmpty()) {
      return own;
    }
    var elements = new ArrayList<Element>(ids.size());
    for (var id : ids) {
      elements.add(new Element(id, stored.apply(id)));
    }
    return together(own, elements);
  }

  /** @param elements are sorted in place */
  public static StoredRecord together(StoredRecord own, List<Element> elements) {
    for (int i = 1; i < elements.size(); i++) {
      if (elements.get(i - 1).id().compareTo(elements.get(i).id()) > 0) {
        elements.sort(Comparator.comparing(Element::id));
        break;
      }
    }
    return own.withElements(elements);
  }

  /** The record of the key alone, after a step. */
  public static StoredRecord own(StoredRecord after, StoredRecord before) {
    return after.elements().isEmpty() ? after : same(after.withElements(List.of()), before);
  }

  /** The record of one element, after a step. */
  public static StoredRecord element(Bytes id, StoredRecord after, StoredRecord before) {
    return same(after.element(id), before);
  }

  private static StoredRecord same(StoredRecord after, StoredRecord before) {
    return after.version().equals(before.version()) && after.equals(before) ? before : after;
  }
}
