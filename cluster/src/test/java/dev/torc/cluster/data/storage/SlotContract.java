package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.cluster.data.storage.slot.TreeNodes;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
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

  /** The store has none, few or all of the keys, and others between them. Two databases share each position. */
  @Test
  void aFillKeepsEachWriteThatHasArrivedBeforeIt() {
    var store = store();
    var random = new SplittableRandom(1);
    for (int percent : new int[] {0, 3, 30, 100}) {
      var expected = new TreeMap<Key, StoredRecord>();
      var merges = new ArrayList<StoreStep.Merge>();
      for (var key : neighbours(percent, 100)) {
        for (int write = random.nextInt(100) < percent ? 2 : 0; write > 0; write--) {
          expected.put(key,
              ((Stored) one(store, new StoreStep.Put(key, content("live"), Causality.BLIND, 0))).record());
        }
        if (random.nextBoolean()) {
          merges.add(new StoreStep.Merge(key, foreign("copied", 1)));
          expected.merge(key, merges.getLast().incoming(), StoredRecord::merge);
        }
      }
      assertThat(one(store, new SlotStep.Fill(merges))).isEqualTo(new StoreAnswer.Confirmed(true));
      expected.forEach((key, record) -> assertThat(one(store, new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT)))
          .isEqualTo(new Held(record)));
    }
  }

  @Test
  void thePagesOfAListingHaveExactlyTheKeysOfItsParts() {
    var store = store();
    var keys = neighbours(0, 1_000);
    one(store, new SlotStep.Fill(keys.stream().map(key -> new StoreStep.Merge(key, foreign("v", 1))).toList()));
    var parts = new ScanRanges(IntStream.range(0, 400).mapToObj(i -> ScanPoint.of(keys.get(4 * i + 4))).toList());
    var range = new SlotRange(parts.first().slot(), parts.first().slot());
    for (int bytes : new int[] {1, 1 << 20}) {
      var listed = new ArrayList<Key>();
      for (var rest = parts; !rest.isEmpty();) {
        var page = (SlotAnswer.Records) one(store, SlotStep.Records.of(range, rest, bytes));
        page.records().forEach(kept -> listed.add(kept.key()));
        rest = rest.from(page.next());
      }
      assertThat(listed).isEqualTo(IntStream.range(0, 1_600).filter(i -> i / 4 % 2 == 1).mapToObj(keys::get).toList());
    }
  }

  /** The keys share a position by their name, or by a collision of hashes. */
  @Test
  void onlyItsLastRecordMakesAPageLargerThanWasAskedFor() {
    var store = store();
    var keys = IntStream.range(0, 24).mapToObj(i -> new Key(Bytes.of(i % 2 == 0 ? "a" : "ä"), 7, i / 8, i / 2 % 4))
        .sorted().toList();
    keys.forEach(key -> one(store, new StoreStep.Merge(key, foreign("v".repeat(100_000), 1))));
    for (int records : new int[] {1, 3, 12}) {
      var step = new SlotStep.Records(new SlotRange(7, 7), ScanPoint.START, records * 100_000);
      for (int first = 0; first < keys.size(); first += records) {
        var page = (SlotAnswer.Records) one(store, step);
        assertThat(page.records().stream().map(SlotAnswer.Kept::key)).isEqualTo(keys.subList(first, first + records));
        step = step.following(page);
      }
      assertThat(step.from()).isEqualTo(ScanPoint.END);
    }
  }

  /** Keys of one slot in their order, each name in two databases. */
  private static List<Key> neighbours(int tag, int names) {
    return IntStream.range(0, 2 * names).mapToObj(i -> Key.of(i % 2, Bytes.of("{" + tag + "}" + i / 2))).sorted()
        .toList();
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
    one(store, new SlotStep.Complete(slot, 1, false));
    assertThat(one(store, new StoreStep.Scan(0, SlotRange.ALL, ScanPoint.START, 10)).hasLostSynced())
        .as("it has the records, but not the locks").isTrue();
    assertThat(one(store, new CountWithHashes(0, List.of(0), List.of(range))))
        .isEqualTo(new StoreAnswer.Counts(List.of(StoreAnswer.Counts.Part.UNKNOWN)));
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
