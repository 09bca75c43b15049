package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapAnswer.Inspected;
import dev.torc.cluster.data.storage.ReapAnswer.Reaped;
import dev.torc.cluster.data.storage.ReapAnswer.Reviewed;
import dev.torc.cluster.data.storage.ReapAnswer.Settled;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.Page;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Past;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for the removal of deletions. */
public abstract class ReapContract extends HintContract {
  private static final long LATER = Hlc.atMillis(NOW.wallMillis() + 60_000);
  private static final StoredRecord NOTHING = StoredRecord.EMPTY;

  @Test
  void whatHoldsNoValueIsListedOnceItIsOldEnough() {
    var store = store();
    one(store, put("live", "v"));
    one(store, put("deleted", "v"));
    one(store, delete("deleted"));
    one(store, delete("never-there"));
    assertThat(left(store, LATER)).containsExactlyInAnyOrder("deleted", "never-there");
    assertThat(left(store, Hlc.atMillis(NOW.wallMillis()))).doesNotContain("deleted", "never-there");
  }

  @Test
  void aVersionVectorGetsShorterIfTheReplicaHasStillSeenTheSame() {
    var store = store();
    var written = ((Stored) one(store, put("a", "v"))).record();
    var others = new StoredRecord(written.version().with(new Dot(7, 1)).with(new Dot(8, 2)), written.siblings());
    one(store, new StoreStep.Merge(key("a"), others));
    long hlc = written.version().greatestHlc();
    var reviewed = (Reviewed) one(store, new ReapStep.Review(key("a"), hlc, -1_000));
    assertThat(reviewed).isEqualTo(new Reviewed(true, others.past(hlc)));
    assertThat(one(store, new ReapStep.Settle(key("a"), hlc, written.past(hlc)))).isEqualTo(new Settled(false));
    assertThat(one(store, new ReapStep.Settle(key("a"), hlc, reviewed.past()))).isEqualTo(new Settled(true));
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(others.withBaseline(hlc)));
    assertThat(others.withBaseline(hlc).version().size()).isOne();
  }

  @Test
  void aWriteOfTheLastTimeOrAReplicaThatLacksSomethingIsNotReviewed() {
    var store = store();
    long hlc = ((Stored) one(store, put("a", "v"))).record().version().greatestHlc();
    var tooYoung = new Reviewed(false, Past.NOTHING);
    assertThat(one(store, new ReapStep.Review(key("a"), hlc, 60_000))).isEqualTo(tooYoung);
    assertThat(one(store, new ReapStep.Review(key("never-there"), hlc, -1_000))).isEqualTo(tooYoung);
    store = afterForgetting(store);
    assertThat(one(store, new ReapStep.Review(key("a"), hlc, -1_000))).isEqualTo(tooYoung);
  }

  @Test
  void onlyWhatIsUnchangedSinceAWatermarkIsGone() {
    var store = store();
    one(store, delete("before"));
    one(store, delete("again"));
    long watermark = watermark(store);
    one(store, delete("again"));
    one(store, delete("after"));
    watermark(store);
    assertThat(Stream.of("before", "again", "after")).filteredOn(key -> isGoneSince(store, key, watermark))
        .containsExactly("before");
    assertThat(isGoneSince(store, "before", ReapAnswer.Reported.NO_WATERMARK)).isFalse();
    assertThat(isGoneSince(store, "before", watermark + 1_000)).as("since a watermark of another store").isFalse();
  }

  @Test
  void whatHasAValueAgainIsNotListed() {
    var store = store();
    one(store, delete("a"));
    one(store, put("a", "v"));
    one(store, put("b", "v"));
    assertThat(left(store, LATER)).isEmpty();
    one(store, delete("a"));
    one(store, delete("b"));
    assertThat(left(store, LATER)).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void whatHasExpiredIsListedWhenItIsSwept() {
    var store = store();
    one(store, expiring("a", NOW.wallMillis() - 1));
    assertThat(left(store, LATER)).isEmpty();
    assertThat(store.sweepExpired(10, NOW)).isOne();
    assertThat(left(store, LATER)).containsExactly("a");
  }

  @Test
  void theListingGoesOnPageByPage() {
    var store = store();
    var expected = new ArrayList<Key>();
    for (int i = 0; i < 50; i++) {
      one(store, delete("k" + i));
      expected.add(key("k" + i));
    }
    var seen = new ArrayList<Key>();
    var from = ScanPoint.START;
    while (!from.isEnd()) {
      var page = (Page) one(store, new StoreStep.Leftovers(ALL, from, LATER, 7));
      assertThat(page.keys()).hasSizeLessThanOrEqualTo(7);
      seen.addAll(page.keys());
      from = page.next();
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(seen).isSortedAccordingTo(Comparator.comparing(Key::slot));
  }

  @Test
  void aSlotOfManyIsListedPageByPageToo() {
    var store = store();
    var expected = new ArrayList<Key>();
    for (int i = 0; i < 1_500; i++) {
      store.perform(List.of(delete("{slot}" + i)), NOW.plus(i));
      expected.add(key("{slot}" + i));
    }
    var seen = new ArrayList<Key>();
    int pages = 0;
    for (var from = ScanPoint.START; !from.isEnd(); pages++) {
      var page = (Page) one(store, new StoreStep.Leftovers(ALL, from, LATER, 100));
      seen.addAll(page.keys());
      from = page.next();
    }
    assertThat(seen).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(pages).isGreaterThan(5);
  }

  @Test
  void aDeletionIsInspectedAndRemovedWithoutATrace() {
    var store = store();
    var record = ((Stored) one(store, delete("a"))).record();
    assertThat(inspect(store, "a")).isEqualTo(new Inspected(true, record));
    assertThat(reap(store, "a", record)).isTrue();
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(NOTHING));
    assertThat(inspect(store, "a")).isEqualTo(new Inspected(true, NOTHING));
    assertThat(left(store, LATER)).isEmpty();
  }

  @Test
  void aDeletionIsNotGoneBeforeItsGraceIsOverByThisReplicasClock() {
    var store = store();
    one(store, delete("a"));
    assertThat(inspect(store, "a", 59_999).isGone()).isTrue();
    assertThat(inspect(store, "a", 60_001).isGone()).isFalse();
  }

  @Test
  void aValueIsNeitherGoneNorRemoved() {
    var store = store();
    var record = ((Stored) one(store, put("a", "v"))).record();
    assertThat(inspect(store, "a").isGone()).isFalse();
    assertThat(inspect(store, "a").record()).isEqualTo(NOTHING);
    assertThat(reap(store, "a", record)).isFalse();
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(record));
  }

  @Test
  void whatIsAnotherRecordByNowStays() {
    var store = store();
    var before = ((Stored) one(store, delete("a"))).record();
    var after = ((Stored) one(store, delete("a"))).record();
    assertThat(reap(store, "a", before)).isFalse();
    assertThat(one(store, fetch("a"))).isEqualTo(new Held(after));
  }

  @Test
  void aLaterDeletionInItsSlotDoesNotKeepATombstone() {
    var store = store();
    one(store, delete("{slot}"));
    long watermark = watermark(store);

    for (int i = 0; i < 100; i++) {
      one(store, delete("{slot}" + i));
      assertThat(isGoneSince(store, "{slot}" + i, watermark)).isFalse();
      assertThat(isGoneSince(store, "{slot}", watermark)).isTrue();
    }
  }

  @Test
  void aRemovedKeyCanBeWrittenAgain() {
    var store = store();
    var record = ((Stored) one(store, delete("a"))).record();
    reap(store, "a", record);
    var answers = store.perform(List.of(put("a", "v"), fetch("a")), NOW);
    assertThat(value(answers.get(1))).isEqualTo("v");
    assertThat(left(store, LATER)).isEmpty();
  }

  private static Inspected inspect(ReplicaStore store, String key) {
    return inspect(store, key, 0);
  }

  private static Inspected inspect(ReplicaStore store, String key, long graceMillis) {
    var later = new Moment(NOW.steadyMillis() + 60_000, NOW.wallMillis() + 60_000);
    return (Inspected) store.perform(List.of(new ReapStep.Inspect(key(key), graceMillis, watermark(store))), later)
        .getFirst();
  }

  public static boolean isGoneSince(ReplicaStore store, String key, long watermark) {
    var step = new ReapStep.Inspect(key(key), 0, watermark);
    return ((Inspected) store.perform(List.of(step), NOW.plus(60_000)).getFirst()).isGone();
  }

  /** Stands for all tombstones that the store holds now. */
  public static long watermark(ReplicaStore store) {
    return ((ReapAnswer.Reported) store.perform(List.of(new HintStep.Report()), NOW).getFirst()).watermark();
  }

  private static boolean reap(ReplicaStore store, String key, StoredRecord record) {
    return ((Reaped) one(store, new ReapStep.Reap(key(key), record))).isReaped();
  }

  private static List<String> left(ReplicaStore store, long beforeHlc) {
    var keys = new ArrayList<String>();
    for (var from = ScanPoint.START; !from.isEnd();) {
      var page = (Page) one(store, new StoreStep.Leftovers(ALL, from, beforeHlc, 100));
      page.keys().forEach(key -> keys.add(key.bytes().text()));
      from = page.next();
    }
    return keys;
  }
}
