package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reaping keeps up with many deletions, such as the expired keys of a cache. */
class ManyDeletionsTest {
  private static final long HOUR = 3_600_000;
  private static final long ROUND = 60_000;
  private static final long LATE = 100_000;
  private static final int MANY = 100_000;
  private static final int NODES = 3;
  private static final int PAGE = 256;

  @Test
  @Tag("long")
  void aHundredThousandDeletionsAreRemovedInOnePass() {
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, ROUND, 1_000, PAGE));
    for (int i = 0; i < MANY; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    net.pass(HOUR + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).hasSize(MANY));
    net.pass(LATE + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).isEmpty());
  }

  @Test
  void eachReplicaPerformsTwoStepsForADeletion() {
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, ROUND, 1_000, PAGE));
    for (int i = 0; i < 1_000; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    net.pass(HOUR + ROUND);
    net.pass(LATE + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).isEmpty());
    assertThat(net.performed).filteredOn(ReapStep.class::isInstance).hasSize(2 * NODES * 1_000);
  }

  @Test
  void besideRequestsAPassRestsBetweenSmallPagesForAQuarterOfItsInterval() {
    var net = new ReapingNet(new ReapingConfig(HOUR, 0, ROUND, 1_000, PAGE));
    net.upkeeps.forEach(upkeep -> upkeep.followLoad(() -> false));
    for (int i = 0; i < 1_000; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    int ofOnePageEach = NODES * PAGE / Pass.SMALL_PAGES;
    net.pass(HOUR + ROUND);
    net.pass(10);
    assertThat(net.stores.getFirst().records()).hasSize(1_000 - ofOnePageEach);
    net.pass(200);
    assertThat(net.stores.getFirst().records()).hasSize(1_000 - 2 * ofOnePageEach);
    net.pass(ROUND / 4);
    assertThat(net.stores.getFirst().records()).isEmpty();
  }

  @Test
  void aPassWithManyDeletionsWorksOnTwoLargePagesAtOnce() {
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, 1, 1_000, 2));
    for (int i = 0; i < 1_000; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    net.pass(HOUR + ROUND);
    net.before = step -> {
      if (step instanceof ReapStep.Inspect) {
        net.silent.add(2);
      }
    };
    net.pass(LATE + ROUND);
    var own = net.ring.firstReplicaRanges(new NodeId(1));
    assertThat(net.performed).filteredOn(step -> step instanceof StoreStep.Leftovers it && it.ranges().equals(own))
        .extracting(step -> ((StoreStep.Leftovers) step).limit()).containsExactly(2 * Pass.LARGE_PAGE,
            2 * Pass.LARGE_PAGE);
  }

  /** The deletions are old enough on all replicas. */
  private static void delete(ReapingNet net, Key key) {
    var dot = new Dot(7, Hlc.atMillis(ReapingNet.NOON));
    var tombstone = StoredRecord.EMPTY.update(VersionVector.EMPTY, dot, Content.TOMBSTONE);
    for (int node = 0; node < NODES; node++) {
      net.at(node, new StoreStep.Merge(key, tombstone));
    }
  }
}
