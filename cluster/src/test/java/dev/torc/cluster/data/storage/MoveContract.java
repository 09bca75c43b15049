package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.storage.StoreAnswer.CatchingUp;
import dev.torc.cluster.data.storage.StoreAnswer.Confirmed;
import dev.torc.cluster.data.storage.StoreAnswer.Counted;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Moved;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for slots that get other owners. */
public abstract class MoveContract extends SlotContract {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final long ERA = 1;
  private static final int SLOT = key("a").slot();

  /** From now on, the store of this node follows the ring. */
  protected abstract void follow(ReplicaStore store, Ring ring, NodeId self);

  /** In the second epoch, the slots of these keys went to another node. All others stay with this one. */
  private static Ring given(String... keys) {
    var place = new RingMember(SELF, 0, 1, "", "");
    var first = Topology.first(Ring.of(List.of(place), 1));
    var owners = new TreeMap<Integer, Holders>();
    Stream.of(keys).forEach(key -> owners.put(key(key).slot(), new Holders(List.of(OTHER), 1)));
    return Ring.of(first.withSlots(owners, new TreeMap<>(), new TreeSet<>(owners.keySet())), Ring.empty());
  }

  private static void complete(ReplicaStore store, int slot) {
    assertThat(one(store, new SlotStep.Complete(slot, ERA, true))).isEqualTo(new StoreAnswer.Confirmed(true));
  }

  @Test
  void aStepByAnOlderEpochOfItsSlotIsNotPerformed() {
    var store = store();
    follow(store, given("a"), SELF);
    var answers = store.perform(List.of(put("a", "old"), put("b", "1"), new EpochStep(2, put("a", "new")),
        fetch("a"), new EpochStep(2, fetch("a")), new EpochStep(3, fetch("a"))), NOW);
    assertThat(answers.get(0)).isEqualTo(new Moved(2));
    assertThat(answers.get(1)).isInstanceOf(Stored.class);
    var stored = (Stored) answers.get(2);
    assertThat(stored.record().siblings()).hasSize(1);
    assertThat(answers.subList(3, 6)).containsExactly(new Moved(2), new Held(stored.record()),
        new Held(stored.record()));
  }

  @Test
  void everyStepThatAQuorumCountsIsCompared() {
    var store = store();
    follow(store, given("a"), SELF);
    var from = new ScanPoint(SLOT, 0);
    var range = new SlotRange(SLOT - 1, SLOT);
    for (var step : List.of(fetch("a"),
        new StoreStep.Merge(key("a"), StoredRecord.EMPTY),
        new StoreStep.FetchPage(key("a"), new Selected.Page(ValueType.SET, 0, 10), StoreStep.Fetch.NO_LIMIT),
        new StoreStep.FetchRange(key("a"), Selected.Range.count(ValueType.SET)),
        new StoreStep.Scan(0, List.of(range), from, 10),
        new SlotStep.Records(range, from, 100),
        new ReapStep.Inspect(key("a"), 0, 0), new SlotStep.IsReady(SLOT, 1))) {
      assertThat(one(store, step)).as("%s", step).isEqualTo(new Moved(2));
      assertThat(one(store, new EpochStep(2, step))).as("%s", step).isNotInstanceOf(Moved.class);
    }
  }

  @Test
  void aSlotThatANodeGainsLacksRecordsAndPromisesUntilItIsComplete() {
    var store = store();
    var record = ((Stored) one(store, put("a", "1"))).record();
    assertThat(one(store, new SlotStep.Gain(SLOT, true, 5))).isEqualTo(new StoreAnswer.Confirmed(true));
    assertThat(one(store, fetch("a"))).isEqualTo(new CatchingUp(new Held(record), true));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isEqualTo(new Counted(1));
    complete(store, SLOT);
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(record));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isEqualTo(new Confirmed(true));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 6))).as("a later move").isEqualTo(new Counted(1));
  }

  /** Nodes that replace a dead one gain slots from each other. They would wait for each other for ever. */
  @Test
  void aNodeThatGainsASlotStillAnswersForTheTreesOfOthers() {
    var store = store();
    one(store, new SlotStep.Gain(SLOT, true, 5));
    assertThat(one(store, compare(SLOT))).isInstanceOf(CatchingUp.class);
    assertThat(one(store, compare(SLOT + 1))).isInstanceOf(TreeAnswer.Compared.class);
  }

  private static TreeStep compare(int slot) {
    return new TreeStep.Compare(new TreeStep.Scope(OTHER, 0, 0, 0), SlotSet.ALL,
        List.of(new TreeStep.Shown(TreeNodes.parts(slot).getFirst(), 1)));
  }

  @Test
  void aNodeThatMayHaveLostSomethingIsNotReady() {
    var store = store();
    one(store, new SlotStep.Gain(SLOT, true, 5));
    complete(store, SLOT);
    store = afterForgetting(store);
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isInstanceOf(Counted.class);
  }

  /** If keys get fewer replicas, requests of clients need the owners that stay. */
  @Test
  void anOwnerThatStaysAnswersWhileItTakesWhatTheOthersHold() {
    var store = store();
    var record = ((Stored) one(store, put("a", "1"))).record();
    one(store, new SlotStep.Gain(SLOT, false, 5));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(record));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isEqualTo(new Counted(1));
    assertThat(one(store, new SlotStep.Complete(SLOT, ERA, false))).as("without a fence")
        .isEqualTo(new StoreAnswer.Confirmed(false));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isEqualTo(new Counted(1));
    one(store, new SlotStep.Complete(SLOT, ERA, true));
    assertThat(one(store, new SlotStep.IsReady(SLOT, 5))).isEqualTo(new Confirmed(true));
  }

  @Test
  void aNewOwnerStampsItsWritesAsAnotherActor() {
    var store = store();
    var before = (Stored) one(store, put("a", "1"));
    one(store, new SlotStep.Gain(SLOT, true, 5));
    assertThat(((Stored) one(store, put("a", "2"))).dot().actor()).isNotEqualTo(before.dot().actor());
  }

  /** The node may own the slot again, and write before it could mark it as new. */
  @Test
  void aWriteAfterAReleaseDoesNotSupersedeTheReleasedValue() {
    var store = store();
    var released = ((Stored) one(store, put("a", "1"))).record();
    one(store, new ReapStep.Release(key("a"), released));
    assertThat(((Stored) one(store, put("a", "2"))).record().merge(released).siblings()).hasSize(2);
  }

  @Test
  void aRecordIsReleasedOnlyIfItIsStillTheOneThatAllOwnersHave() {
    var store = store();
    var old = ((Stored) one(store, put("a", "1"))).record();
    var latest = ((Stored) one(store, put("a", "2"))).record();
    assertThat(one(store, new ReapStep.Release(key("a"), old))).isEqualTo(new ReapAnswer.Reaped(false));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(latest));
    assertThat(one(store, new ReapStep.Release(key("a"), latest))).isEqualTo(new ReapAnswer.Reaped(true));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(StoredRecord.EMPTY));
    assertThat(one(store, count())).isEqualTo(new Counted(0));
  }

  @Test
  void recordsOfSlotsThatANodeHasGivenAwayAreCountedWithItsHints() {
    var store = store();
    one(store, put("a", "1"));
    var record = ((Stored) one(store, put("b", "1"))).record();
    one(store, put("c", "1"));
    assertThat(strays(store)).isZero();
    follow(store, given("a", "b", "empty"), SELF);
    assertThat(strays(store)).isEqualTo(2);
    one(store, new EpochStep(2, new ReapStep.Release(key("b"), record)));
    assertThat(strays(store)).isEqualTo(1);
  }

  private static int strays(ReplicaStore store) {
    var tally = (HintAnswer.Tally) one(store, new HintStep.CountKept());
    assertThat(tally.isEmpty()).isEqualTo(tally.strays() == 0);
    return tally.strays();
  }
}
