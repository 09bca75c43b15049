package dev.torc.cluster.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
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
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A hash was replaced, and only one of three replicas has got that write. */
class ReplacedCollectionTest {
  private static final Key HASH = Key.of(Bytes.of("hash"));
  private static final Terms QUORUM = Asked.terms(Level.QUORUM);
  private static final int HOLDER = 0;
  private final ThreeNodes nodes = new ThreeNodes();

  @Test
  void afterAReadOfOneFieldTheOthersHaveAllNewFields() {
    replaceAtTheHolder();
    read(HOLDER, new Selected.Ids(List.of(id("d"))));
    theHolderDies();
    assertThat(fields(1)).isEqualTo("c=new d=new");
  }

  @Test
  void afterAReadOfTheKeyAloneTheOthersHaveAllNewFields() {
    replaceAtTheHolder();
    read(HOLDER, Selected.NONE);
    theHolderDies();
    assertThat(fields(2)).isEqualTo("c=new d=new");
  }

  @Test
  void withoutAReadTheOthersHaveAllOldFields() {
    replaceAtTheHolder();
    theHolderDies();
    assertThat(fields(1)).isEqualTo("a=old b=old c=old");
  }

  private void replaceAtTheHolder() {
    replace("old", "a", "b", "c");
    var before = Stream.of(1, 2).collect(Collectors.toMap(node -> node, node -> new TreeMap<>(
        nodes.store(node).records())));
    replace("new", "c", "d");
    before.forEach((node, records) -> {
      nodes.store(node).records().clear();
      nodes.store(node).records().putAll(records);
    });
  }

  private void replace(String value, String... names) {
    var writes = Stream.of(names).map(name -> new ElementWrite(id(name), Content.of(Bytes.of(value)))).toList();
    assertThat(
        nodes.ask(HOLDER, new Request.WriteElements(HASH, ValueType.HASH, writes, true, QUORUM, Asked.ANY_ANSWER)))
        .isInstanceOf(Outcome.Replaced.class);
  }

  private void theHolderDies() {
    nodes.dieAt(step -> true);
    nodes.start(HOLDER, Asked.read(HASH, Level.ONE));
    nodes.run();
    assertThat(nodes.isDead(HOLDER)).isTrue();
  }

  private String fields(int node) {
    var record = read(node, new Selected.Page(ValueType.HASH, 0, 100)).record();
    return record.liveElements(0).stream().map(element -> element.id().text().substring(1) + "="
        + element.live(record.deleted(0), 0).orElseThrow().content().value().text()).sorted()
        .collect(Collectors.joining(" "));
  }

  private Outcome.Found read(int node, Selected selected) {
    var outcome = nodes.ask(node, new Request.Read(HASH, QUORUM, Asked.ANY_ANSWER, selected));
    assertThat(outcome).isInstanceOf(Outcome.Found.class);
    return (Outcome.Found) outcome;
  }

  private static Bytes id(String name) {
    return Element.id(ValueType.HASH, Bytes.of(name));
  }
}
