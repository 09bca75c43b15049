package dev.torc.cluster.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import dev.torc.protocol.Bytes;
import org.junit.jupiter.api.Test;

/** Reaping keeps up with many deletions, such as the expired keys of a cache, and every slot gets its turn. */
class ManyDeletionsTest {
  private static final long HOUR = 3_600_000;
  private static final long ROUND = 60_000;
  private static final long LATE = 100_000;
  private static final int MANY = 100_000;
  private static final int NODES = 3;
  private static final int PAGE = 256;
  private static final int FIRST_HALF = 8_192;

  private int deleted;

  @Test
  void aHundredThousandDeletionsAreRemovedAfterTwoLooks() {
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, ROUND, 1_000, PAGE, MANY));
    for (int i = 0; i < MANY; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    net.pass(HOUR + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).hasSize(MANY));
    net.pass(LATE + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).isEmpty());
  }

  @Test
  void whereThereIsRoomForFewTheOthersWait() {
    int room = 10;
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, ROUND, 1_000, 2, room));
    for (int i = 0; i < 1_000; i++) {
      delete(net, Key.of(Bytes.of("k" + i)));
    }
    net.pass(HOUR + ROUND);
    net.pass(LATE + ROUND);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).hasSize(1_000 - NODES * room));
  }

  @Test
  void theLastSlotsHaveTheirTurnThoughMoreIsDeletedInTheFirstThanThereIsRoomFor() {
    int room = 20;
    var net = new ReapingNet(new ReapingConfig(HOUR, LATE, ROUND, 1_000, 2, room));
    var last = Key.of(Bytes.of("last slots"));
    assertThat(last.slot()).isGreaterThan(FIRST_HALF);
    delete(net, last);
    for (int rounds = 0; rounds < 60; rounds++) {
      for (int i = 0; i < 2 * NODES * room; i++) {
        delete(net, inTheFirstHalf());
      }
      net.pass(rounds == 0 ? HOUR + ROUND : LATE + ROUND);
    }
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).isNotEmpty().doesNotContainKey(last));
  }

  private Key inTheFirstHalf() {
    while (true) {
      var key = Key.of(Bytes.of("first" + deleted++));
      if (key.slot() < FIRST_HALF) {
        return key;
      }
    }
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
