package dev.torc.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.paxos.AcceptorState;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.AcceptorAnswer.Accepted;
import dev.torc.cluster.storage.AcceptorAnswer.Nacked;
import dev.torc.cluster.storage.AcceptorAnswer.Queried;
import dev.torc.cluster.storage.StoreAnswer.Held;
import dev.torc.cluster.storage.StoreAnswer.Stored;
import dev.torc.cluster.version.StoredRecord;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for a replica that may have lost data, and for its requests to other replicas. */
public abstract class SlotContract extends AcceptorContract {

  @Test
  void aRaisedSlotTakesPartInNothingUpToTheBallotForAnyOfItsKeys() {
    var store = store();
    one(store, prepare("a", B1));
    assertThat(one(store, new SlotStep.Raise(key("a").slot(), 11, B1))).isEqualTo(new Nacked(B1));
    assertThat(one(store, new SlotStep.Raise(key("a").slot(), 11, B2))).isEqualTo(new Accepted());
    assertThat(one(store, new SlotStep.Raise(key("a").slot(), 11, B2))).isEqualTo(new Nacked(B2));
    assertThat(one(store, prepare("a", B2))).isEqualTo(new Nacked(B2));
    assertThat(one(store, accept("a", B1, "1"))).isEqualTo(new Nacked(B2));
    assertThat(one(store, accept("a", B2, "2"))).isEqualTo(new Nacked(B2));
    assertThat(one(store, prepare("a", B3))).isEqualTo(NOTHING_ACCEPTED);
    assertThat(one(store, prepare("elsewhere", B1))).isEqualTo(NOTHING_ACCEPTED);
  }

  @Test
  void ofSlotsInARowEachIsRaisedByItsOwnKeys() {
    var store = store();
    one(store, prepare("a", B2));
    int slot = key("a").slot();
    var steps = Stream.of(slot - 2, slot - 1, slot, slot + 1, slot - 1)
        .map(each -> (StoreStep) new SlotStep.Raise(each, 11, each == slot - 1 ? B2 : B1)).toList();
    assertThat(store.perform(steps, NOW)).containsExactly(new Accepted(), new Accepted(), new Nacked(B2),
        new Accepted(), new Nacked(B2));
  }

  private static final AcceptorState THEIRS = AcceptorState.EMPTY.accept(B1, B1, chosen("1", B1), results(B1));
  private static final AcceptorState LATER = AcceptorState.EMPTY.accept(B3, B3, chosen("3", B3), results(B3));

  @Test
  void whatOthersAcceptedIsRestoredAsARoundOfItsOwn() {
    var store = store();
    int slot = key("a").slot();
    one(store, new SlotStep.Gain(slot, true, 1));
    assertThat(one(store, new AcceptorStep.Restore(key("a"), EPOCH, B2, THEIRS))).isEqualTo(new Accepted());
    one(store, new AcceptorStep.Restore(key("b"), EPOCH, B2, LATER));
    assertThat(one(store, query("a"))).as("it lacks promises").isEqualTo(new AcceptorAnswer.Abstained());
    one(store, new SlotStep.Complete(slot, 1, false));
    one(store, new SlotStep.Complete(slot, 1, true));
    assertThat(one(store, query("a"))).isEqualTo(new Queried(B2, chosen("1", B1), StoredRecord.EMPTY));
    assertThat(one(store, prepare("a", B2))).isEqualTo(new Nacked(B2));
  }

  @Test
  void aValueThatWasAcceptedAboveTheRaisedBallotStaysThere() {
    var store = store();
    int slot = key("a").slot();
    one(store, new SlotStep.Gain(slot, true, 1));
    one(store, new AcceptorStep.Restore(key("a"), EPOCH, B2, THEIRS));
    one(store, new AcceptorStep.Restore(key("a"), EPOCH, B2, LATER));
    one(store, new SlotStep.Complete(slot, 1, false));
    one(store, new SlotStep.Complete(slot, 1, true));
    assertThat(one(store, query("a"))).isEqualTo(new Queried(B3, chosen("3", B3), StoredRecord.EMPTY));
  }

  /** Its promises bind it. So it must not accept a value in a round above the raised one, in which it took no part. */
  @Test
  void anOwnerThatStaysAcceptsWhatOthersHaveInTheRaisedRoundAtMost() {
    var store = store();
    one(store, new AcceptorStep.Restore(key("a"), EPOCH, B2, LATER));
    assertThat(one(store, query("a"))).isEqualTo(new Queried(B2, chosen("3", B3), StoredRecord.EMPTY));
    one(store, accept("b", B3, "3"));
    one(store, new AcceptorStep.Restore(key("b"), EPOCH, B2, THEIRS));
    assertThat(((Queried) one(store, query("b"))).accepted()).isEqualTo(B3);
  }

  /** The locks of transactions come back with the promises. */
  @Test
  void aReadThatNeedsTheLocksIsMarkedUntilThePromisesAreBack() {
    var store = store();
    int slot = key("a").slot();
    var withLocks = new StoreStep.Fetch(key("a"), StoreStep.Fetch.NO_LIMIT, true);
    var absent = new Held(StoredRecord.EMPTY);
    one(store, new SlotStep.Gain(slot, true, 1));
    one(store, new SlotStep.Complete(slot, 1, false));
    assertThat(one(store, fetch("a"))).isEqualTo(absent);
    assertThat(one(store, withLocks)).isEqualTo(new StoreAnswer.CatchingUp(absent));
    one(store, new SlotStep.Complete(slot, 1, true));
    assertThat(one(store, withLocks)).isEqualTo(absent);
  }

  @Test
  void afterALossAnswersAreMarkedUntilTheSlotIsComplete() {
    var store = store();
    var written = (Stored) one(store, put("a", "1"));
    store = afterForgetting(store);
    assertThat(one(store, fetch("a"))).isEqualTo(new StoreAnswer.CatchingUp(new Held(written.record())));
    assertThat(one(store, new SlotStep.Complete(key("a").slot(), 1, false))).isEqualTo(new StoreAnswer.Confirmed(false));
    assertThat(one(store, new SlotStep.Complete(key("a").slot(), 2, false))).isEqualTo(new StoreAnswer.Confirmed(true));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(written.record()));
    assertThat(one(store, query("a"))).isInstanceOf(Queried.class);
  }

  @Test
  void theTreesOfAReplicaThatLacksRecordsAreMarked() {
    var store = store();
    one(store, put("a", "1"));
    var compare = new TreeStep.Compare(new TreeStep.Scope(new NodeId(9), 0, 0, 0), SlotSet.ALL,
        List.of(new TreeStep.Shown(TreeNodes.ROOT, 1)));
    assertThat(one(store, compare)).isInstanceOf(TreeAnswer.Compared.class);
    store = afterForgetting(store);
    assertThat(one(store, compare)).isInstanceOf(StoreAnswer.CatchingUp.class);
  }

  @Test
  void aReplicaThatLacksOnlyRecordsMarksThoseAndNotItsAcceptorStates() {
    var store = store();
    one(store, put("a", "1"));
    one(store, prepare("a", B1));
    store = afterForgetting(store);
    int slot = key("a").slot();
    var range = new SlotRange(slot, slot);
    var from = new ScanPoint(slot, 0);
    assertThat(one(store, new SlotStep.Records(range, from, 100))).isInstanceOf(StoreAnswer.CatchingUp.class);
    assertThat(one(store, new SlotStep.Acceptors(range, from, 100))).isInstanceOf(SlotAnswer.Acceptors.class);
  }
}
