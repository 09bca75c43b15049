package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer.Seen;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for what batches read and write. */
public abstract class LookContract extends RangeContract {
  private static final Key HASH = key("hash");
  private static final long SOON = NOW.wallMillis() + 100;

  private long hlc = Hlc.atMillis(NOW.wallMillis());

  @Test
  void anAbsentKeyAndAStringHaveNoSummary() {
    var store = store();
    assertThat(look(store, Selected.NONE)).isEqualTo(new Seen(StoredRecord.EMPTY, Summary.NONE));
    var stored = (StoreAnswer.Stored) one(store, put("hash", "text"));
    assertThat(look(store, Selected.NONE)).isEqualTo(new Seen(stored.record(), Summary.NONE));
  }

  @Test
  void aPlainWriteBesideABatchIsTheLatestByItsRank() {
    var store = store();
    var first = ((StoreAnswer.Stored) one(store, put("hash", "first"))).record();
    long rank = first.latest().orElseThrow().rank();
    var plain = first.replacedBy(value(Content.NEVER), VersionVector.EMPTY, new Dot(7, rank));
    var deletion = first.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY, new Dot(Dot.BATCHES, rank + 9));
    one(store, new StoreStep.Commit(HASH, deletion.withRank(rank)));
    assertThat(look(store, Selected.NONE).record()).isEqualTo(deletion.withRank(rank));
    one(store, new StoreStep.Merge(HASH, plain));
    var both = look(store, Selected.NONE).record();
    assertThat(both.latestLive(NOW.wallMillis())).isEqualTo(plain.latest());
    assertThat(both.latestOnly().siblings()).isEqualTo(plain.siblings());
    assertThat(RecordCodec.decode(RecordCodec.encode(both))).isEqualTo(both);
    assertThat(one(store, new StoreStep.Count(0, ALL))).isEqualTo(new StoreAnswer.Counted(1));
  }

  @Test
  void theSummaryHasTheLiveElements() {
    var store = store();
    commit(store, value(Content.NEVER), "a", "b", "c");
    commit(store, Content.TOMBSTONE, "b");
    var seen = look(store, new Selected.Ids(ids("a", "b", "c", "d")));
    assertThat(seen.record().elements()).hasSize(4);
    long checksum = seen.record().elements().stream()
        .mapToLong(it -> Summary.term(it.id(), it.record(), VersionVector.EMPTY)).reduce(0, (a, b) -> a ^ b);
    assertThat(seen.summary()).isEqualTo(new Summary(2, checksum, Summary.NO_EXPIRY));
    assertThat(names(look(store, new Selected.Page(ValueType.HASH, 0, 9)).record().elements()))
        .containsExactly("a", "c");
  }

  @Test
  void aPageSinceAVersionHasWhatWasWrittenOrRemovedLater() {
    var store = store();
    var since = Optional.of(commit(store, value(Content.NEVER), "a", "b", "c").version());
    commit(store, Content.TOMBSTONE, "b");
    commit(store, value(Content.NEVER), "c", "d");
    assertThat(names(look(store, new Selected.Page(ValueType.HASH, 0, 9, since)).record().elements()))
        .containsExactly("b", "c", "d");
  }

  @Test
  void aReplicaThatLacksAnElementHasAnotherFingerprint() {
    var store = store();
    var written = commit(new MemoryReplicaStore(new HybridClock(0, SKEW_MILLIS), new SplittableRandom(2)),
        value(Content.NEVER), "a", "b");
    one(store, new StoreStep.Commit(HASH, written.withElements(written.elements().subList(0, 1))));
    long partial = fingerprint(store);
    one(store, new StoreStep.Merge(HASH.element(id("b")), written.element(id("b"))));
    assertThat(fingerprint(store)).isNotEqualTo(partial);
  }

  @Test
  void sweepsAndReapingKeepTheFingerprint() {
    var store = store();
    commit(store, value(Content.NEVER), IntStream.range(0, 100).mapToObj(i -> "old" + i).toArray(String[]::new));
    one(store, new StoreStep.Put(HASH, Content.TOMBSTONE, Causality.BLIND, 0));
    commit(store, value(Content.NEVER), "a", "b");
    var removed = commit(store, Content.TOMBSTONE, "b").element(id("b"));
    long before = fingerprint(store);
    store.sweepExpired(1_000, NOW.plus(5_000));
    one(store, new ReapStep.Release(HASH.element(id("b")), removed));
    assertThat(fingerprint(store)).isEqualTo(before);
    assertThat(
        ((StoreAnswer.Page) one(store, new StoreStep.Scan(StoreStep.ELEMENTS, ALL, ScanPoint.START, 500))).keys())
        .containsExactly(HASH.element(id("a")));
  }

  @Test
  void aDeletedCollectionCountsAsChangedWhenItsLastValuesAreDropped() {
    var store = store();
    commit(store, value(Content.NEVER), IntStream.range(0, 100).mapToObj(i -> "old" + i).toArray(String[]::new));
    one(store, new StoreStep.Put(HASH, Content.TOMBSTONE, Causality.BLIND, 0));
    long withElements = watermark(store);
    store.sweepExpired(1_000, NOW.plus(5_000));
    assertThat(isGoneSince(store, HASH.bytes().text(), withElements)).isFalse();
    assertThat(isGoneSince(store, HASH.bytes().text(), watermark(store))).isTrue();
  }

  @Test
  void fieldsThatExpireAreListedByTheirExpiry() {
    var store = store();
    commit(store, value(SOON + 1), "a");
    commit(store, value(SOON), "b", "c");
    commit(store, value(Content.NEVER), "c", "d");
    var all = new Selected.Range(ValueType.HASH, Optional.empty(), Optional.empty(), false, 0, 9, List.of());
    assertThat(names(look(store, all).survey().listed())).containsExactly("b", "a");
    assertThat(look(store, Selected.NONE).summary().nextExpiryMillis()).isEqualTo(SOON);
    commit(store, Content.TOMBSTONE, "b");
    assertThat(look(store, Selected.NONE).summary().nextExpiryMillis()).isEqualTo(SOON + 1);
  }

  @Test
  void anExpiredFieldIsReportedUntilABatchHasDeletedIt() {
    var store = store();
    commit(store, value(SOON), "a", "b");
    long before = fingerprint(store);
    assertThat(overdue(store, 50)).isEmpty();
    assertThat(overdue(store, 100)).containsExactly(HASH);
    assertThat(overdue(store, 5_000)).containsExactly(HASH);
    assertThat(fingerprint(store)).isEqualTo(before);
    commit(store, Content.TOMBSTONE, "a", "b");
    assertThat(overdue(store, 100_000)).isEmpty();
  }

  /** A tombstone in place of the root would delete the elements, and repair would bring that to the other replicas. */
  @Test
  void aReplicaThatHasMissedAPersistLosesNoElement() {
    var store = store();
    commit(store, value(Content.NEVER), "a", "b");
    var expiring = expire(store, SOON);
    assertThat(overdue(store, 100)).containsExactly(HASH);
    assertThat(overdue(store, 5_000)).containsExactly(HASH);
    assertThat(look(store, Selected.NONE).record()).isEqualTo(expiring);
    expire(store, Content.NEVER);
    assertThat(overdue(store, 100_000)).isEmpty();
    assertThat(look(store, Selected.NONE).summary().count()).isEqualTo(2);
  }

  @Test
  void anExpiryThatWasPutOffIsReportedAtItsTime() {
    var store = renewedCollection();
    assertThat(overdue(store, 150)).isEmpty();
    assertThat(overdue(store, 200)).containsExactly(HASH);
  }

  @Test
  void aRenewedCollectionIsReportedAlsoIfNoClientAwaitsIt() {
    var store = renewedCollection();
    overdue(store, 150, false);
    expire(store, SOON + 200);
    assertThat(overdue(store, 2_300, false)).containsExactly(HASH);
    assertThat(overdue(store, 5_300, false)).containsExactly(HASH);
  }

  /** Its first expiry was 100 ms from now, and its present one is 200 ms from now. */
  protected final ReplicaStore renewedCollection() {
    var store = store();
    commit(store, value(Content.NEVER), "a");
    expire(store, SOON);
    expire(store, SOON + 100);
    return store;
  }

  private static List<Key> overdue(ReplicaStore store, long afterMillis) {
    return overdue(store, afterMillis, true);
  }

  protected static List<Key> overdue(ReplicaStore store, long afterMillis, boolean isAwaited) {
    var keys = new TreeSet<Key>();
    store.sweepExpired(100, NOW.plus(afterMillis), new ExpiryListener() {
      @Override
      public void onCollapsed(Key key, long atMillis) {
        throw new AssertionError(key);
      }

      @Override
      public void onOverdue(Key key, long atMillis) {
        keys.add(key);
      }

      @Override
      public boolean isAwaited() { return isAwaited; }
    });
    return List.copyOf(keys);
  }

  protected final StoredRecord expire(ReplicaStore store, long atMillis) {
    return expire(store, atMillis, NOW);
  }

  protected final StoredRecord expire(ReplicaStore store, long atMillis, Moment now) {
    var root = look(store, Selected.NONE).record();
    var record = root.replacedBy(root.shown().orElseThrow().content().withExpiry(atMillis, now.wallMillis()),
        VersionVector.EMPTY, new Dot(Dot.BATCHES, ++hlc));
    store.perform(List.of(new StoreStep.Commit(HASH, record)), now);
    return record;
  }

  private StoredRecord commit(ReplicaStore store, Content content, String... names) {
    var held = look(store, new Selected.Ids(ids(names))).record();
    hlc = Math.max(hlc, held.version().greatestHlc()) + 1;
    var dot = new Dot(Dot.BATCHES, hlc);
    var record = held.replacedBy(Content.of(CollectionState.of(ValueType.HASH)), VersionVector.EMPTY, dot)
        .withElements(held.elements().stream()
            .map(it -> new Element(it.id(), it.record().replacedBy(content, VersionVector.EMPTY, dot))).toList());
    one(store, new StoreStep.Commit(HASH, record));
    return record;
  }

  private static long fingerprint(ReplicaStore store) {
    var seen = look(store, Selected.NONE);
    return seen.summary().fingerprint(HASH, seen.record());
  }

  private static Seen look(ReplicaStore store, Selected selected) {
    return (Seen) one(store, new StoreStep.Look(HASH, selected));
  }

  private static Content value(long expiresAtMillis) {
    return Content.of(Bytes.of("v"), expiresAtMillis);
  }

  private static List<String> names(List<Element> elements) {
    return elements.stream().map(it -> it.name().text()).toList();
  }

  private static List<Bytes> ids(String... names) {
    return Stream.of(names).map(LookContract::id).sorted().toList();
  }

  private static Bytes id(String name) {
    return Element.id(ValueType.HASH, Bytes.of(name));
  }
}
