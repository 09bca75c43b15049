package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class BaselinesTest {
  private static final Key KEY = Key.of(Bytes.of("key"));
  private static final long HOUR = 3_600_000;
  private static final long TICK = 1_000;
  private static final int MOST = 4;
  private static final ReapingConfig CONFIG = new ReapingConfig(HOUR, 0, TICK, 500, 10);

  private final ReapingNet net = new ReapingNet(() -> new Baselines(CONFIG, key -> 0, MOST));

  /** A record that so many nodes have written, one after the other. */
  private static StoredRecord writtenBy(int nodes) {
    var version = VersionVector.EMPTY;
    for (int i = 1; i <= nodes; i++) {
      version = version.with(new Dot(i, Hlc.atMillis(ReapingNet.NOON - i)));
    }
    return new StoredRecord(version, List.of(new Sibling(new Dot(1, Hlc.atMillis(ReapingNet.NOON - 1)),
        Content.of(Bytes.of("v")))));
  }

  private void onAll(StoredRecord record) {
    for (int i = 0; i < 3; i++) {
      net.at(i, new StoreStep.Merge(KEY, record));
    }
  }

  /** A node has left. */
  private void follow(Ring ring) {
    var first = Topology.first(ring);
    net.ring = Ring.of(first.withMembers(first.members()), ring);
    for (int i = 0; i < 3; i++) {
      net.perform(i, net.upkeeps.get(i).onRing(net.ring, net.now()));
    }
  }

  private void pass(long millis) {
    net.pass(millis);
    for (int i = 0; i < 10; i++) {
      net.pass(TICK);
    }
  }

  private List<Integer> entries() {
    return net.stores.stream().map(store -> store.records().get(KEY).version().size()).toList();
  }

  @Test
  void aLongVersionVectorGetsOneEntryForAllThatEachReplicaHasSeen() {
    onAll(writtenBy(9));
    follow(net.ring);
    pass(HOUR - 20 * TICK);
    assertThat(entries()).as("before the grace period").containsOnly(9);
    pass(20 * TICK);
    assertThat(entries()).containsOnly(1);
    assertThat(net.stores).allSatisfy(store -> {
      assertThat(store.records().get(KEY).siblings()).isEqualTo(writtenBy(9).siblings());
      assertThat(store.records().get(KEY).version().covers(writtenBy(9).version())).isTrue();
    });
  }

  /** The other replica would take that write for one that was seen and superseded, and would drop it. */
  @Test
  void itStaysIfOneReplicaHasAWriteThatAnotherOneLacks() {
    onAll(writtenBy(9));
    var alone = new Dot(99, Hlc.atMillis(ReapingNet.NOON));
    net.at(2, new StoreStep.Merge(KEY, new StoredRecord(VersionVector.of(alone),
        List.of(new Sibling(alone, Content.of(Bytes.of("w")))))));
    follow(net.ring);
    pass(2 * HOUR);
    assertThat(entries()).containsExactly(9, 9, 10);
  }

  @Test
  void itStaysWhileAHintMayHaveAnOlderWrite() {
    onAll(writtenBy(9));
    net.oldestHint[1] = ReapingNet.NOON;
    follow(net.ring);
    pass(2 * HOUR);
    assertThat(entries()).containsOnly(9);
  }

  @Test
  void aShortOneStaysAndSoDoesEachWhileNoNodeHasLeft() {
    onAll(writtenBy(MOST));
    follow(net.ring);
    pass(2 * HOUR);
    assertThat(entries()).containsOnly(MOST);
  }

  @Test
  void nothingIsReadWhileTheNodesStayTheSame() {
    onAll(writtenBy(9));
    pass(2 * HOUR);
    assertThat(net.performed).isEmpty();
  }

  /** Requests of clients would wait behind the steps for all keys. */
  @Test
  void theKeysOfAPageAreReviewedAFewAtATime() {
    for (int i = 0; i < 200; i++) {
      for (int node = 0; node < 3; node++) {
        net.at(node, new StoreStep.Merge(Key.of(Bytes.of("{key}" + i)), writtenBy(9)));
      }
    }
    follow(net.ring);
    pass(2 * HOUR);
    assertThat(net.performed.stream().map(EpochStep::within).takeWhile(it -> !(it instanceof ReapStep.Settle))
        .filter(ReapStep.Review.class::isInstance).count()).isBetween(1L, 3 * 32L);
    assertThat(net.stores.getFirst().records().values()).allMatch(it -> it.version().size() == 1);
  }
}
