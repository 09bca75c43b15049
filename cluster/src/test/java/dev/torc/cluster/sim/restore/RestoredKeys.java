package dev.torc.cluster.sim.restore;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.repair.migration.Decisions;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.cluster.restore.RestoredRecords;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What clients would read in a restored cluster. */
public record RestoredKeys(SortedMap<String, List<String>> byName) {
  static RestoredKeys of(SortedMap<Key, KeyCopies> copies) {
    var records = new RestoredRecords(new Decisions(), key -> copies.getOrDefault(key, new KeyCopies()));
    var elements = new TreeMap<Key, List<Element>>();
    copies.forEach((key, held) -> {
      if (key.isElement()) {
        elements.computeIfAbsent(key.collection(), _ -> new ArrayList<>())
            .add(new Element(key.elementId(), records.of(key, held)));
      }
    });
    var byName = new TreeMap<String, List<String>>();
    copies.forEach((key, held) -> {
      if (!key.isElement()) {
        var root = records.of(key, held);
        root.latestLive(0).ifPresent(shown -> byName.put(key.bytes().text(), shown.content().isCollection()
            ? texts(shown.content().collection().type(), root.deleted(0), elements.getOrDefault(key, List.of()))
            : List.of(shown.content().value().text())));
      }
    });
    return new RestoredKeys(byName);
  }

  private static List<String> texts(ValueType type, VersionVector deleted, List<Element> elements) {
    return elements.stream().sorted(Comparator.comparing(Element::id)).flatMap(element -> element.live(deleted, 0)
        .map(value -> (type == ValueType.LIST ? value.content().value() : element.name()).text()).stream()).toList();
  }

  /** The items of a list, the sorted members of a set, or the value of a string. Empty if the key is absent. */
  public List<String> get(String key) {
    return byName.getOrDefault(key, List.of());
  }
}
