package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Answers a range read from all elements of the collection, without an index. */
record MemorySurvey(Key collection, Selected.Range range, VersionVector deleted, List<Element> others,
    long wallMillis) {

  Survey survey(List<Bytes> changed) {
    long sum = 0;
    for (var element : others) {
      sum ^= Survey.hash(collection.element(element.id()), element.record(), deleted);
    }
    return range.isWhole()
        ? new Survey(true, sum, others.stream().filter(it -> it.live(deleted, 0).isPresent()).count(), List.of(),
            Optional.empty(), changed)
        : listed(sum, changed);
  }

  private Survey listed(long sum, List<Bytes> changed) {
    var ordered = new TreeMap<Bytes, Element>();
    for (var element : others) {
      element.live(deleted, range.isByPlace() ? 0 : wallMillis).flatMap(it -> range.order(element.name(), it.content()))
          .filter(range::includes).ifPresent(order -> ordered.put(order, element));
    }
    long passed = 0;
    long bytes = 0;
    var listed = new ArrayList<Element>();
    for (var entry : (range.isReversed() ? ordered.descendingMap() : ordered).entrySet()) {
      if (range.limit() == 0 || passed < range.skipped()
          || (listed.size() < range.limit() && !range.matches(entry.getValue(), deleted))) {
        passed++;
      } else if (listed.size() == range.limit() || bytes >= Selected.Page.MAX_BYTES) {
        var next = range.isReversed() ? Survey.behind(entry.getKey()) : entry.getKey();
        return new Survey(true, sum, passed, listed, Optional.of(next), changed);
      } else {
        listed.add(entry.getValue());
        bytes += entry.getValue().record().valueBytes();
      }
    }
    return new Survey(true, sum, passed, listed, Optional.empty(), changed);
  }
}
