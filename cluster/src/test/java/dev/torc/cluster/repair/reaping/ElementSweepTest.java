package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElementSweepTest {
  private static final Key KEY = Key.of(Bytes.of("key"));

  private ReapingNet net = new ReapingNet(() -> new ElementSweep(0));

  /** They count again if a deletion has seen only the later replacement. */
  @Test
  void theFieldsOfAReplacementThatAConcurrentOneHidesStayUntilAWriteDeletesThem() {
    replace(0, "earlier");
    sweep();
    net.at(0, new StoreStep.Merge(KEY, replace(1, "later")));
    sweep();
    assertThat(hasValue("earlier")).isTrue();

    net.at(0, new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0));
    sweep();
    assertThat(hasValue("earlier")).isFalse();
  }

  @Test
  void afterTheLastPageItRestsForAPartOfItsPatience() {
    net = new ReapingNet(() -> new ElementSweep(200_000));
    replace(0, "earlier");
    net.at(0, new StoreStep.Put(KEY, Content.TOMBSTONE, Causality.BLIND, 0));
    net.pass(199_000);
    sweep();
    assertThat(hasValue("earlier")).as("after the patience").isTrue();

    net.pass(7_000);
    assertThat(hasValue("earlier")).isFalse();
  }

  private StoredRecord replace(int node, String field) {
    var put = new StoreStep.Put(KEY, Content.of(CollectionState.of(ValueType.HASH).replacing()), Causality.BLIND, 0,
        SiblingLimits.NONE, List.of(new ElementWrite(id(field), Content.of(Bytes.of("v")))));
    return ((StoreAnswer.Stored) net.at(node, put)).record();
  }

  private void sweep() {
    for (int i = 0; i < 3; i++) {
      net.pass(1_000);
    }
  }

  private boolean hasValue(String field) {
    return net.stores.getFirst().records().getOrDefault(KEY.element(id(field)), StoredRecord.EMPTY).latestLive(0)
        .isPresent();
  }

  private static Bytes id(String field) {
    return Element.id(ValueType.HASH, Bytes.of(field));
  }
}
