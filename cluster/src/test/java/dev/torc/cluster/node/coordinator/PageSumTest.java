package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A page of elements crosses the network only if the replicas differ. */
class PageSumTest {
  private static final Key HASH = Key.of(Bytes.of("hash"));
  private static final Terms QUORUM = Asked.terms(Level.QUORUM);
  private static final int FIELDS = 10;
  private final ThreeNodes nodes = new ThreeNodes();
  private final List<StoreStep> steps = new ArrayList<>();

  @Test
  void theSecondOfTwoEqualReplicasSendsOnlyASum() {
    write("old", FIELDS);
    assertThat(read()).hasSize(FIELDS).containsOnly("old");
    assertThat(steps).hasSize(2).filteredOn(PageSumTest::asksForAll).hasSize(1);
  }

  @Test
  void aReplicaWithAnotherSumSendsItsPageAndTheFirstOneIsRepaired() {
    write("old", FIELDS);
    var before = new TreeMap<>(nodes.store(0).records());
    write("new", 1);
    nodes.store(0).records().putAll(before);
    assertThat(read()).hasSize(FIELDS).containsOnlyOnce("new");
    assertThat(steps).filteredOn(PageSumTest::asksForAll).hasSize(2);
    assertThat(nodes.store(0).records()).isEqualTo(nodes.store(1).records());
  }

  private static boolean asksForAll(StoreStep step) {
    return step instanceof StoreStep.FetchPage fetch && fetch.mostSent() == StoreStep.Fetch.NO_LIMIT;
  }

  private void write(String value, int fields) {
    var writes = IntStream.range(0, fields)
        .mapToObj(i -> new ElementWrite(Element.id(ValueType.HASH, Bytes.of("f" + i)), Content.of(Bytes.of(value))))
        .toList();
    assertThat(nodes.ask(0, new Request.WriteElements(HASH, ValueType.HASH, writes, false, QUORUM, Asked.ANY_ANSWER)))
        .isInstanceOf(Outcome.Replaced.class);
  }

  private List<String> read() {
    nodes.dropEach(step -> !steps.add(step));
    var page = new Selected.Page(ValueType.HASH, 0, 100);
    var record = ((Outcome.Found) nodes.ask(0, new Request.Read(HASH, QUORUM, Asked.ANY_ANSWER, page))).record();
    return record.elements().stream()
        .map(element -> element.live(record.deleted(0), 0).orElseThrow().content().value().text()).toList();
  }
}
