package dev.torc.cluster.membership.topology;

import static dev.torc.cluster.membership.topology.TopologyExamples.cluster;
import static dev.torc.cluster.membership.topology.TopologyExamples.moved;
import static dev.torc.cluster.membership.topology.TopologyExamples.node;
import static dev.torc.cluster.membership.topology.TopologyExamples.place;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A node that has given all its slots away, with one key in each of some slots. */
class GivenSlotsTest {
  private static final int SLOTS = 1_000;
  private static final StoredRecord RECORD = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(1, 1),
      Content.of(Bytes.of("v".repeat(1_000))));

  /** What the node still holds, by slot. */
  private final TreeMap<Integer, Key> held = new TreeMap<>();
  private final List<Due> due = new ArrayList<>();
  private final StepLog context = new StepLog(node(9));
  private GivenSlots task = new GivenSlots(new HeldTrees(), key -> 0, 100 << 20);

  private record Due(long atMillis, StepLog.Asked asked) {}

  GivenSlotsTest() {
    for (int i = 0; held.size() < SLOTS; i++) {
      var key = Key.of(Bytes.of("key:" + i));
      held.putIfAbsent(key.slot(), key);
    }
    context.follow(moved(new OperatorChange.Join(place(4), Optional.empty()).on(cluster(3, 3)).orElseThrow()));
    task.onRing(context);
  }

  /** The owners have all records, and sync once a second. */
  @Test
  void slowDisksOfTheOwnersDoNotHoldUpTheOtherSlots() {
    pass(30_000);
    assertThat(held).isEmpty();
  }

  @Test
  void onlyAFewPagesAreReadAtATime() {
    task.onTick(context);
    context.taken().forEach(it -> it.then().on(answer(it.step()), context));
    assertThat(context.taken()).hasSize(4).allMatch(it -> it.step() instanceof SlotStep.Records);
  }

  @Test
  void storesThatAnswerAtOnceDropAThousandSlotsInSixteenTicks() {
    for (int tick = 0; tick < 16; tick++) {
      task.onTick(context);
      for (var asked = context.taken(); !asked.isEmpty(); asked = context.taken()) {
        asked.forEach(it -> it.then().on(answer(it.step()), context));
      }
      context.pass(10);
    }
    assertThat(held).isEmpty();
  }

  @Test
  void aReleaseHasNeighboursWithTheSameOwnersAndANodeWithRequestsRunsTwoAtATime() {
    context.isIdle = false;
    int releases = 0;
    for (int tick = 0; tick < SLOTS; tick++) {
      task.onTick(context);
      for (var asked = context.taken(); !asked.isEmpty(); asked = context.taken()) {
        assertThat(asked).filteredOn(it -> it.step() instanceof TreeStep.Compare).hasSizeLessThanOrEqualTo(2 * 4);
        for (var it : asked) {
          if (it.step() instanceof SlotStep.Records page) {
            releases++;
            assertThat(page.range().to()).isLessThan(context.ring().endOfRun(page.range().from()));
          }
          it.then().on(answer(it.step()), context);
        }
      }
      context.pass(10);
    }
    assertThat(held).isEmpty();
    assertThat(releases).isLessThan(SLOTS * 2 / 3);
  }

  /** Each record has about 1,000 bytes. */
  @Test
  void recordsAreDroppedAtTheConfiguredRate() {
    task = new GivenSlots(new HeldTrees(), key -> 0, 10_000);
    pass(30_000);
    assertThat(SLOTS - held.size()).isBetween(100, 300);
  }

  private void pass(long untilMillis) {
    for (int millis = 0; millis < untilMillis; millis += 10) {
      task.onTick(context);
      context.taken().forEach(it -> due.add(new Due(
          context.now().steadyMillis() + (it.step() instanceof StoreStep.Confirm ? 1_000 : 2), it)));
      context.pass(10);
      var now = due.stream().filter(it -> it.atMillis <= context.now().steadyMillis()).toList();
      due.removeAll(now);
      now.forEach(it -> it.asked.then().on(answer(it.asked.step()), context));
    }
  }

  private StoreAnswer answer(StoreStep step) {
    return switch (step) {
      case SlotStep.Records records -> new SlotAnswer.Records(
          held.subMap(records.range().from(), records.range().to() + 1).values().stream()
              .map(key -> new SlotAnswer.Kept(key, Bytes.of(RecordCodec.encode(RECORD)))).toList(),
          ScanPoint.END);
      case StoreStep.Confirm confirm -> new StoreAnswer.Confirmed(true);
      case ReapStep.Release release -> {
        held.remove(release.key().slot());
        yield new ReapAnswer.Reaped(true);
      }
      default -> new TreeAnswer.Compared(List.of());
    };
  }

  private final class HeldTrees implements Trees {
    @Override
    public boolean isComplete() { return true; }

    @Override
    public boolean isRead(int slot) {
      return true;
    }

    @Override
    public int replicasOf(Key key) {
      return 0;
    }

    @Override
    public long partition() {
      return 0;
    }

    @Override
    public List<Integer> inUse() {
      return List.of(0);
    }

    @Override
    public long missed() {
      return 0;
    }

    @Override
    public int nextSlot(int replicas, int from) {
      var next = held.ceilingKey(from);
      return next == null ? -1 : next;
    }

    @Override
    public long hash(int replicas, int node, SlotSet among) {
      return 0;
    }
  }
}
