package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Causality;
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
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * One replica alone has the latest write. It sends only a version or a sum, and fails before it sends the values. The
 * two others then answer the read.
 */
class SilentSourceTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final Terms QUORUM = Asked.terms(Level.QUORUM);
  private static final Request.Read PAGE = new Request.Read(KEY, QUORUM, Asked.ANY_ANSWER,
      new Selected.Page(ValueType.HASH, 0, 100));
  private static final int FIELDS = 10;
  private final ThreeNodes nodes = new ThreeNodes();
  /** The first read of whole values goes to the coordinator's own store. */
  private int wholeReads;

  @Test
  void aReadDoesNotWaitForALargeValue() {
    set("old");
    onlyAtTheSecondSource(() -> set("new"));
    nodes.dropEach(this::isSecondWholeRead);
    var outcome = nodes.ask(0, new Request.Read(KEY, QUORUM, Asked.ANY_ANSWER));
    assertThat(outcome).isInstanceOfSatisfying(Outcome.Found.class,
        found -> assertThat(found.record().latest().orElseThrow().content()).isEqualTo(large("old")));
    assertThat(wholeReads).isEqualTo(2);
  }

  @Test
  void aReadDoesNotWaitForAPage() {
    replace("old");
    onlyAtTheSecondSource(() -> replace("new"));
    nodes.dropEach(this::isSecondWholeRead);
    assertThat(values(nodes.ask(0, PAGE))).hasSize(FIELDS).containsOnly("old");
    assertThat(wholeReads).isGreaterThanOrEqualTo(2);
  }

  /** With the record of the key alone, the others would hide the old elements and lack the new ones. */
  @Test
  void theOthersKeepTheirElementsIfTheReplacingOnesNeverCome() {
    replace("old");
    int second = onlyAtTheSecondSource(() -> replace("new"));
    nodes.dropEach(step -> {
      if (isSecondWholeRead(step)) {
        nodes.die(second);
        return true;
      }
      return false;
    });
    assertThat(values(nodes.ask(0, PAGE))).hasSize(FIELDS).containsOnly("old");
    assertThat(nodes.isDead(second)).isTrue();
  }

  private boolean isSecondWholeRead(StoreStep step) {
    boolean isWhole = step instanceof StoreStep.FetchPage page && page.mostSent() == StoreStep.Fetch.NO_LIMIT
        || step instanceof StoreStep.Fetch fetch && fetch.valueLimitBytes() == StoreStep.Fetch.NO_LIMIT;
    return isWhole && ++wholeReads == 2;
  }

  /** Returns the node that a read through node 0 asks after the own store. */
  private int onlyAtTheSecondSource(Runnable write) {
    int second = nodes.replicas(KEY.slot()).stream().filter(node -> node != 0).findFirst().orElseThrow();
    var before = new TreeMap<>(nodes.store(0).records());
    write.run();
    for (int node : List.of(0, 3 - second)) {
      nodes.store(node).records().clear();
      nodes.store(node).records().putAll(before);
    }
    return second;
  }

  private void set(String value) {
    assertThat(nodes.ask(0, new Request.Write(KEY, large(value), false, Causality.BLIND, QUORUM)))
        .isInstanceOf(Outcome.Written.class);
  }

  private static Content large(String value) {
    return Content.of(Bytes.of(value.repeat(100)));
  }

  private void replace(String value) {
    var writes = IntStream.range(0, FIELDS).mapToObj(
        i -> new ElementWrite(Element.id(ValueType.HASH, Bytes.of(value + i)), Content.of(Bytes.of(value)))).toList();
    assertThat(nodes.ask(0, new Request.WriteElements(KEY, ValueType.HASH, writes, true, QUORUM, Asked.ANY_ANSWER)))
        .isInstanceOf(Outcome.Replaced.class);
  }

  private static List<String> values(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Found.class);
    var record = ((Outcome.Found) outcome).record();
    return record.liveElements(0).stream()
        .map(element -> element.live(record.deleted(0), 0).orElseThrow().content().value().text()).toList();
  }
}
