package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

class ReaperTest {
  private static final long HOUR = 3_600_000;
  private static final long ROUND = 60_000;
  private static final Key KEY = Key.of(Bytes.of("k"));

  private final ReapingNet net = new ReapingNet();
  private Key lastKey = KEY;

  @Test
  void aDeletionThatAllReplicasHoldIsRemovedAfterTheGrace() {
    onAll(delete(0, KEY));
    net.pass(HOUR - 1);
    assertThat(leftAt()).isEqualTo(3);
    net.pass(ROUND);
    assertThat(leftAt()).isZero();
  }

  @Test
  void manyDeletionsAreRemovedInOneRoundAndValuesStay() {
    for (int i = 0; i < 20; i++) {
      onAll(delete(i % 3, Key.of(Bytes.of("k" + i))));
    }
    onAll(put(0, KEY, Content.of(Bytes.of("v"))));
    net.pass(HOUR + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records().keySet()).containsExactly(KEY));
  }

  @Test
  void whatOneReplicaDoesNotHoldStays() {
    var tombstone = delete(0, KEY);
    net.at(1, new StoreStep.Merge(KEY, tombstone));
    net.pass(HOUR + ROUND);
    assertThat(leftAt()).isEqualTo(2);
  }

  @Test
  void whatOneReplicaHoldsOtherwiseStays() {
    onAll(delete(0, KEY));
    put(2, KEY, Content.TOMBSTONE);
    net.pass(HOUR + ROUND);
    assertThat(leftAt()).isEqualTo(3);
  }

  @Test
  void aHintOfBeforeKeepsIt() {
    onAll(delete(0, KEY));
    net.oldestHint[2] = ReapingNet.NOON - 1;
    net.pass(HOUR + ROUND);
    assertThat(leftAt()).isEqualTo(3);
    net.oldestHint[2] = ReapingNet.NOON + HOUR + 1_000;
    net.pass(ROUND);
    assertThat(leftAt()).isZero();
  }

  @Test
  void aMemberThatDoesNotAnswerKeepsIt() {
    onAll(delete(0, KEY));
    net.silent.add(2);
    net.pass(HOUR + ROUND);
    net.pass(2_000);
    assertThat(leftAt()).isEqualTo(3);
    net.silent.clear();
    net.pass(ROUND);
    assertThat(leftAt()).isZero();
  }

  @Test
  void aMemberThatIsDownKeepsItHoweverLong() {
    onAll(delete(0, KEY));
    for (int i = 0; i < 2; i++) {
      net.perform(i, net.upkeeps.get(i).onPeerDown(new NodeId(3), net.now()));
    }
    net.perform(2, net.upkeeps.get(2).onPeerDown(new NodeId(1), net.now()));
    net.pass(100 * HOUR);
    assertThat(leftAt()).isEqualTo(3);
    assertThat(net.performed).isEmpty();
  }

  @Test
  void aRoundEndsWithItsRing() {
    onAll(delete(0, KEY));
    net.before = step -> {
      if (step instanceof ReapStep.Inspect) {
        net.upkeeps.forEach(upkeep -> upkeep.onRing(net.ring, net.now()));
      }
    };
    net.pass(HOUR + ROUND);
    assertThat(leftAt()).isEqualTo(3);
  }

  @Test
  void aWriteThatComesBetweenIsNotDropped() {
    onAll(delete(0, KEY));
    net.before = step -> {
      if (step instanceof ReapStep.Reap) {
        net.before = other -> {};
        put(1, KEY, Content.of(Bytes.of("new")));
      }
    };
    net.pass(HOUR + ROUND);
    assertThat(net.stores.get(1).records().get(KEY).isLive(net.now().wallMillis())).isTrue();
  }

  private StoredRecord delete(int node, Key key) {
    return put(node, key, Content.TOMBSTONE);
  }

  private StoredRecord put(int node, Key key, Content content) {
    var stored = (StoreAnswer.Stored) net.at(node, new StoreStep.Put(key, content, Causality.BLIND, 0));
    lastKey = key;
    return stored.record();
  }

  private void onAll(StoredRecord record) {
    for (int node = 0; node < 3; node++) {
      net.at(node, new StoreStep.Merge(lastKey, record));
    }
  }

  private long leftAt() {
    return net.stores.stream().filter(store -> store.records().containsKey(KEY)).count();
  }
}
