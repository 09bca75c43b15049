package dev.torc.cluster.repair.reaping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.repair.migration.EarlyExpiries;
import dev.torc.protocol.Bytes;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EarlyExpiriesTest {

  private static final Key KEY = Key.of(Bytes.of("key"));

  private int completed;
  private final ReapingNet net = new ReapingNet(() -> new EarlyExpiries(key -> 0, 5_000, () -> completed++));

  @Test
  void aValueWinsAgainstItsEarlyTombstoneOnAllReplicas() {
    var value = leave(ReapingNet.NOON + 1_800_000);
    net.at(1, new StoreStep.Merge(KEY, value.collapseExpired(Long.MAX_VALUE)));
    pass(20_000);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).containsEntry(KEY, value));
    assertThat(completed).isEqualTo(3);
  }

  @Test
  void theTaskIsNotCompleteWhileTheReplicaWithTheValueIsSilent() {
    var value = leave(ReapingNet.NOON + 1_800_000);
    net.silent.add(1);
    pass(10_000);
    net.silent.clear();
    pass(2 * EarlyExpiries.AGAIN_MILLIS);
    assertThat(net.stores).allSatisfy(store -> assertThat(store.records()).containsEntry(KEY, value));
  }

  @Test
  void anOrdinaryExpiryCausesNoRepair() {
    leave(ReapingNet.NOON + 2_000);
    net.performed.clear();
    pass(20_000);
    assertThat(net.performed).isNotEmpty().noneMatch(StoreStep.Merge.class::isInstance);
  }

  private void pass(long millis) {
    LongStream.range(0, millis / 500).forEach(tick -> net.pass(500));
  }

  /** Only the second replica has the value. */
  private StoredRecord leave(long expiresAtMillis) {
    var value = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1),
        Content.of(Bytes.of("v"), expiresAtMillis));
    IntStream.range(0, 3).forEach(
        node -> net.at(node, new StoreStep.Merge(KEY, node == 1 ? value : value.collapseExpired(Long.MAX_VALUE))));
    return value;
  }
}
