package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.runtime.upkeep.ByteRate;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A node drops one slot. Its three owners say that their trees are equal to the node's. */
class ReleaseTest {
  private static final int OWNERS = 3;
  private static final int KEYS = 100;
  private static final StoredRecord RECORD = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1),
      Content.of(Bytes.of("v".repeat(1_000))));

  private final MemoryReplicaStore store = new MemoryReplicaStore(new HybridClock(0, 5_000), new SplittableRandom(1));
  private final StepLog context = new StepLog(node(9));
  private final List<StoreStep> steps = new ArrayList<>();
  private final Release release = new Release(new SlotRange(key(0).slot(), key(0).slot()), 0, store.trees(),
      key -> key.database() == 1 ? 5 : 0, new ByteRate(100 << 20), new StepWindow(), later -> {});
  private int mostOpen;

  ReleaseTest() {
    context.follow(moved(new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow()));
    for (int i = 0; i < KEYS; i++) {
      perform(new StoreStep.Merge(key(i), RECORD));
    }
  }

  @Test
  void anOwnerWithTheSameRecordsGetsOneQuestionForEachPage() {
    release.begin(context);
    run();
    long pages = steps.stream().filter(SlotStep.Records.class::isInstance).count();
    assertThat(pages).isBetween(2L, 5L);
    assertThat(confirmed()).hasSize((int) pages * OWNERS);
    assertThat(store.records()).isEmpty();
  }

  @Test
  void eachOwnerIsAskedForARecordThatCameAfterTheComparison() {
    release.begin(context);
    perform(new StoreStep.Merge(key(KEYS), RECORD));
    run();
    assertThat(confirmed()).filteredOn(key(KEYS)::equals).hasSize(OWNERS);
    assertThat(store.records()).isEmpty();
  }

  /** The key in database 1 has another N, so it stays. */
  @Test
  void largeValuesOfOneNameAreReleasedOneAtATime() {
    var large = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.of(Bytes.of(new byte[100_000])));
    for (int database = 1; database <= 4; database++) {
      perform(new StoreStep.Merge(Key.of(database, key(0).bytes()), large));
    }
    release.begin(context);
    run();
    assertThat(release.isOver()).isTrue();
    assertThat(store.records()).containsOnlyKeys(Key.of(1, key(0).bytes()));
  }

  @Test
  void aPageOfSmallRecordsHasALimitedNumberOfStepsOpen() {
    var small = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1), Content.of(Bytes.of("v")));
    release.begin(context);
    for (int i = KEYS; i < 2_000; i++) {
      perform(new StoreStep.Merge(key(i), small));
    }
    run();
    assertThat(mostOpen).isEqualTo(StepWindow.MAX_OPEN);
    assertThat(store.records()).isEmpty();
  }

  private List<Key> confirmed() {
    return steps.stream().filter(StoreStep.Confirm.class::isInstance).map(it -> ((StoreStep.Confirm) it).key())
        .toList();
  }

  private void run() {
    for (int tick = 0; tick < 100; tick++) {
      context.pass(10);
      assertThat(release.heldBytes()).isLessThan(200_000);
      if (release.awaitsPage()) {
        release.readPage(context);
      }
      var open = context.taken();
      mostOpen = Math.max(mostOpen, open.size());
      for (var asked : open) {
        steps.add(asked.step());
        asked.then().on(switch (asked.step()) {
          case TreeStep.Compare compare -> new TreeAnswer.Compared(List.of());
          case StoreStep.Confirm confirm -> new StoreAnswer.Confirmed(true);
          default -> perform(asked.step());
        }, context);
      }
    }
  }

  private StoreAnswer perform(StoreStep step) {
    return store.perform(List.of(step), context.now()).getFirst();
  }

  private static Key key(int number) {
    return Key.of(Bytes.of("{slot}" + number));
  }
}
