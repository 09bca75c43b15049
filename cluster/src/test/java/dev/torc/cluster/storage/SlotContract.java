package dev.torc.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.ring.SlotRange;
import dev.torc.cluster.ring.SlotSet;
import dev.torc.cluster.storage.StoreAnswer.Held;
import dev.torc.cluster.storage.StoreAnswer.Stored;
import dev.torc.cluster.storage.slot.ScanPoint;
import dev.torc.cluster.storage.slot.TreeNodes;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.cluster.version.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for a replica that may have lost data, and for its requests to other replicas. */
public abstract class SlotContract extends ReplicaStoreScanContract {

  /** The same store after an event that may have lost acknowledged writes, although it lost none. */
  protected abstract ReplicaStore afterForgetting(ReplicaStore store);

  /** The record of a new key that another replica has written, so many events after {@link #NOW}. */
  protected static StoredRecord foreign(String value, int events) {
    return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(77, Hlc.atMillis(NOW.wallMillis()) + events),
        content(value));
  }

  /** The locks of batches come back with the promises. */
  @Test
  void aReadThatNeedsTheLocksIsMarkedUntilThePromisesAreBack() {
    var store = store();
    int slot = key("a").slot();
    var withLocks = new StoreStep.Fetch(key("a"), StoreStep.Fetch.NO_LIMIT, true);
    var absent = new Held(StoredRecord.EMPTY);
    one(store, new SlotStep.Gain(slot, true, 1));
    one(store, new SlotStep.Complete(slot, 1, false));
    assertThat(one(store, fetch("a"))).isEqualTo(absent);
    assertThat(one(store, withLocks)).isEqualTo(new StoreAnswer.CatchingUp(absent, true));
    one(store, new SlotStep.Complete(slot, 1, true));
    assertThat(one(store, withLocks)).isEqualTo(absent);
  }

  @Test
  void afterALossAnswersAreMarkedUntilTheSlotIsComplete() {
    var store = store();
    var written = (Stored) one(store, put("a", "1"));
    store = afterForgetting(store);
    assertThat(one(store, fetch("a"))).isEqualTo(new StoreAnswer.CatchingUp(new Held(written.record())));
    assertThat(one(store, new SlotStep.Complete(key("a").slot(), 1, false)))
        .isEqualTo(new StoreAnswer.Confirmed(false));
    assertThat(one(store, new SlotStep.Complete(key("a").slot(), 2, false))).isEqualTo(new StoreAnswer.Confirmed(true));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(written.record()));
  }

  @Test
  void aLossOfSyncedWritesIsReportedUntilItIsAcceptedAndTheNextLossIsReportedAgain() {
    var store = store();
    int slot = key("a").slot();
    var range = new SlotRange(slot, slot);
    var lost = new SlotAnswer.Lost(List.of(range));
    one(store, new SlotStep.AcceptLoss(SlotRange.ALL));
    one(store, new SlotStep.Gain(slot, true, 1));
    assertThat(one(store, new SlotStep.ReportLoss())).isEqualTo(lost);
    one(store, new SlotStep.AcceptLoss(List.of(range)));
    assertThat(one(store, new SlotStep.ReportLoss())).isEqualTo(new SlotAnswer.Lost(List.of()));
    for (var step : List.of(fetch("a"), new SlotStep.Records(range, new ScanPoint(slot, 0), 100),
        new StoreStep.Count(0, SlotRange.ALL), new StoreStep.Scan(0, SlotRange.ALL, ScanPoint.START, 10))) {
      assertThat(one(store, step).hasLostSynced()).as(step.toString()).isTrue();
    }
    one(store, new SlotStep.Complete(slot, 1, true));
    one(store, new SlotStep.Gain(slot, true, 2));
    assertThat(one(store, new SlotStep.ReportLoss())).isEqualTo(lost);
  }

  @Test
  void aLossOfUnsyncedWritesNeedsNoProof() {
    var store = afterForgetting(store());
    assertThat(one(store, new SlotStep.ReportLoss())).isEqualTo(new SlotAnswer.Lost(List.of()));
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
  void aReplicaThatLacksRecordsMarksItsListing() {
    var store = store();
    one(store, put("a", "1"));
    store = afterForgetting(store);
    int slot = key("a").slot();
    var range = new SlotRange(slot, slot);
    var from = new ScanPoint(slot, 0);
    assertThat(one(store, new SlotStep.Records(range, from, 100))).isInstanceOf(StoreAnswer.CatchingUp.class);
  }
}
