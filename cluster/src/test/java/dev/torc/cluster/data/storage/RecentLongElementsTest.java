package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.RecentElements;
import dev.torc.cluster.data.version.Element;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentLongElementsTest {
  @Test
  void fewerElementsAreKeptIfTheirNamesAreLong() {
    var set = Key.of(Bytes.of("set"));
    var recent = new RecentElements();
    var ids = IntStream.range(0, 150).mapToObj(i -> Element.id(ValueType.SET, Bytes.of(i + "n".repeat(60_000))))
        .toList();
    ids.forEach(id -> recent.onChanged(set.element(id), 0));
    assertThat(recent.of(set, ValueType.SET, List.of(ids.getFirst()), 0)).hasSizeBetween(60, 70)
        .contains(ids.getLast());
  }
}
