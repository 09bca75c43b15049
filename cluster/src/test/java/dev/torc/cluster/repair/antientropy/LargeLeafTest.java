package dev.torc.cluster.repair.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs one leaf with very many keys. A node with 300 million keys in 49 slots has 96,000 in each leaf. */
@Tag("system")
class LargeLeafTest {
  private static final int KEYS_AT_300_MILLION = 96_000;
  private static final Moment NOW = new Moment(0, 1_800_000_000_000L);
  private static final StoredRecord RECORD = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1_000),
      Content.of(Bytes.of(new byte[100])));
  private static final int LEAF = TreeNodes.leaf(Key.of(Bytes.of("{a}")));
  private static final List<Key> KEYS = IntStream.iterate(0, i -> i + 1).mapToObj(i -> Key.of(Bytes.of("{a}:" + i)))
      .filter(key -> TreeNodes.leaf(key) == LEAF).limit(KEYS_AT_300_MILLION).toList();

  private final MemoryReplicaStore here = store();
  private final MemoryReplicaStore there = store();
  private final List<StoreStep> sent = new ArrayList<>();
  private final TwoReplicas two = new TwoReplicas(here.trees(), step -> perform(here, step), step -> {
    sent.add(step);
    return perform(there, step);
  });

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneMissingKeyCostsLessThan20Kilobytes(boolean isMissingHere) {
    KEYS.forEach(key -> add(isMissingHere ? there : here, key));
    KEYS.stream().skip(1).forEach(key -> add(isMissingHere ? here : there, key));

    assertThat(two.round().repaired()).isOne();
    System.out.println("one key of a leaf with " + KEYS.size() + ": " + two.bytes() + " bytes both ways");
    assertThat(two.bytes()).isLessThan(20_000);
    assertThat(here.records()).isEqualTo(there.records());
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 0", "0.001, 0.001", "0.3, 0.01", "0.01, 0.6", "0.99, 0.5"})
  void oneRoundFindsAllDifferences(double missingHere, double missingThere) {
    int differing = fill(missingHere, missingThere);

    var round = two.round();

    assertThat(round.isComplete()).isTrue();
    assertThat(round.repaired()).isEqualTo(differing);
    assertThat(here.records()).isEqualTo(there.records());
  }

  /** Returns how many keys only one store has. */
  private int fill(double missingHere, double missingThere) {
    var random = new SplittableRandom(1);
    int differing = 0;
    for (var key : KEYS.subList(0, 3_500)) {
      boolean isHere = random.nextDouble() >= missingHere;
      boolean isThere = random.nextDouble() >= missingThere;
      if (isHere) {
        add(here, key);
      }
      if (isThere) {
        add(there, key);
      }
      differing += isHere == isThere ? 0 : 1;
    }
    return differing;
  }

  private static MemoryReplicaStore store() {
    return new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(1));
  }

  private static void add(MemoryReplicaStore store, Key key) {
    perform(store, new StoreStep.Merge(key, RECORD));
  }

  private static StoreAnswer perform(MemoryReplicaStore store, StoreStep step) {
    return store.perform(List.of(step), NOW).getFirst();
  }
}
