package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Elements in the order in which a cursor passes them. So a page costs what it contains. */
final class CursorIndex<T> {
  private final NavigableMap<Integer, Map<Bytes, T>> places = new TreeMap<>();

  /** @param element empty to remove it */
  void set(Bytes id, Optional<T> element) {
    var place = places.computeIfAbsent(Key.place(id), first -> new TreeMap<>());
    element.ifPresentOrElse(it -> place.put(id, it), () -> place.remove(id));
    if (place.isEmpty()) {
      places.remove(Key.place(id));
    }
  }

  /** Passes on whole places until they have so many elements. Returns the place up to which all are passed. */
  int page(int fromPlace, int count, BiConsumer<Bytes, T> each) {
    int passed = 0;
    for (var place : places.tailMap(fromPlace, true).entrySet()) {
      if (passed >= count) {
        return place.getKey() - 1;
      }
      place.getValue().forEach(each);
      passed += place.getValue().size();
    }
    return Key.LAST_PLACE;
  }
}
