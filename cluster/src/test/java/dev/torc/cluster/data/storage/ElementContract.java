package dev.torc.cluster.data.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer.Counted;
import dev.torc.cluster.data.storage.StoreAnswer.Failed;
import dev.torc.cluster.data.storage.StoreAnswer.Held;
import dev.torc.cluster.data.storage.StoreAnswer.HeldPage;
import dev.torc.cluster.data.storage.StoreAnswer.Merged;
import dev.torc.cluster.data.storage.StoreAnswer.Page;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The laws of {@link ReplicaStore} for the elements of collections. */
public abstract class ElementContract extends DatabaseContract {
  private static final NodeId ANNE = new NodeId(0xa);

  @Test
  void allElementsOfAWriteHaveTheDotOfTheirKey() {
    var store = store();
    var stored = (Stored) one(store, set("h", "a", "b"));
    var record = held(store, "h", "a", "b", "c");
    assertThat(record.latest().orElseThrow().dot()).isEqualTo(stored.dot());
    assertThat(record.elements()).extracting(it -> it.record().version().size()).containsExactly(1, 1, 0);
    assertThat(record.elements().getFirst().record().latest().orElseThrow().dot()).isEqualTo(stored.dot());
    assertThat(live(record)).containsOnlyKeys("a", "b");
  }

  @Test
  void anElementIsNoKey() {
    var store = store();
    one(store, set("h", "a", "b"));
    assertThat(((Page) one(store, new StoreStep.Scan(StoreStep.EVERY_DATABASE, ALL, ScanPoint.START, 10))).keys())
        .containsExactly(key("h"));
    assertThat(one(store, new StoreStep.Count(0, ALL))).isEqualTo(new Counted(1));
    assertThat(((Page) one(store, new StoreStep.Scan(StoreStep.ELEMENTS, ALL, ScanPoint.START, 10))).keys())
        .containsExactlyInAnyOrder(key("h").element(id("a")), key("h").element(id("b")));
  }

  @Test
  void aStringIsNotWrittenToAsACollection() {
    var store = store();
    one(store, put("h", "a string"));
    assertThat(one(store, set("h", "a"))).isInstanceOfSatisfying(Failed.class,
        failed -> assertThat(failed.cause()).isEqualTo(StoreAnswer.Cause.WRONG_TYPE));
    assertThat(held(store, "h", "a").elements()).containsExactly(new Element(id("a"), StoredRecord.EMPTY));
  }

  @Test
  void aDeletionOfTheKeyDeletesItsElementsButNotLaterOnes() {
    var store = store();
    one(store, set("h", "a", "b"));
    one(store, wipe("h"));
    assertThat(live(held(store, "h", "a", "b"))).isEmpty();
    one(store, set("h", "b"));
    assertThat(live(held(store, "h", "a", "b"))).containsOnlyKeys("b");
  }

  @Test
  void anElementStaysBesideADeletionThatHasNotSeenIt() {
    var here = store();
    var there = other();
    one(here, set("h", "old"));
    one(there, new StoreStep.Merge(key("h"), held(here, "h", "old")));
    one(here, set("h", "new"));
    one(there, wipe("h"));
    assertThat(one(here, new StoreStep.Merge(key("h"), held(there, "h"))))
        .isInstanceOfSatisfying(Merged.class, merged -> assertThat(merged.before().isUnseen()).isTrue());
    assertThat(live(held(here, "h", "new", "old"))).containsOnlyKeys("new");
    assertThat(held(here, "h").isLive(NOW.wallMillis())).isTrue();
  }

  @Test
  void aSecondDeletionKeepsWhatTheFirstOneDeleted() {
    var here = store();
    var there = other();
    one(here, set("h", "old"));
    one(there, new StoreStep.Merge(key("h"), held(here, "h", "old")));
    one(here, wipe("h"));
    one(here, wipe("h"));
    one(there, set("h", "new"));
    one(here, new StoreStep.Merge(key("h"), held(there, "h", "new")));
    assertThat(live(held(here, "h", "new", "old"))).containsOnlyKeys("new");
  }

  @Test
  void mergesInAnyOrderAndRepeatedHaveTheSameResult() {
    var writer = other();
    var records = new ArrayList<StoredRecord>();
    for (var step : List.of(set("h", "a", "b"), remove("h", "a"), wipe("h"), set("h", "b", "c"))) {
      records.add(((Stored) one(writer, step)).record());
    }
    var store = store();
    for (var order : List.of(List.of(0, 1, 2, 3), List.of(3, 2, 1, 0), List.of(2, 0, 3, 0, 1, 2))) {
      var name = "h" + order;
      order.forEach(place -> one(store, new StoreStep.Merge(key(name), records.get(place))));
      assertThat(held(store, name, "a", "b", "c")).isEqualTo(held(writer, "h", "a", "b", "c"));
      assertThat(live(held(store, name, "a", "b", "c"))).containsOnlyKeys("b", "c");
    }
  }

  @Test
  void pagesHaveEachElementOnceAndNoneOfOtherCollections() {
    var store = store();
    var names = IntStream.range(0, 300).mapToObj(i -> "f" + i).toArray(String[]::new);
    one(store, set("h", names));
    one(store, set("other", names));
    one(store, remove("h", "f7"));
    var found = new ArrayList<String>();
    int place = 0;
    for (boolean isLast = false; !isLast;) {
      var page = new Selected.Page(ValueType.HASH, place, 50);
      var answer = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), page, StoreStep.Fetch.NO_LIMIT));
      var record = answer.record();
      assertThat(record.latest()).isEqualTo(held(store, "h").latest());
      record.elements().forEach(element -> found.add(element.name().text()));
      isLast = answer.lastPlace() == Key.LAST_PLACE;
      place = isLast ? 0 : answer.lastPlace() + 1;
    }
    assertThat(found).as("deleted elements are on the pages as well").containsExactlyInAnyOrder(names);
  }

  @Test
  void pagesLackWhatADeletionOfTheKeyHasRemoved() {
    var store = store();
    one(store, set("h", "a", "b", "c"));
    one(store, wipe("h"));
    one(store, set("h", "b", "d"));
    one(store, remove("h", "d"));
    var page = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), new Selected.Page(ValueType.HASH, 0, 50),
        StoreStep.Fetch.NO_LIMIT));
    assertThat(page.record().elements()).extracting(element -> element.name().text()).containsExactly("b", "d");
  }

  @Test
  void aPageThatIsReadAgainShowsEachChangeInBetween() {
    var store = store();
    one(store, set("h", "a", "b"));
    assertThat(liveOnPage(store, 50)).containsExactly("a", "b");
    assertThat(liveOnPage(store, 50)).containsExactly("a", "b");
    assertThat(liveOnPage(store, 1)).hasSize(1);
    one(store, set("h", ""));
    assertThat(liveOnPage(store, 50)).containsExactly("", "a", "b");
    one(store, remove("h", "a"));
    assertThat(liveOnPage(store, 50)).containsExactly("", "b");
    var ofSet = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), new Selected.Page(ValueType.SET, 0, 50),
        StoreStep.Fetch.NO_LIMIT));
    assertThat(ofSet.record().elements()).isEmpty();
    assertThat(liveOnPage(store, 50)).containsExactly("", "b");
    one(store, wipe("h"));
    assertThat(liveOnPage(store, 50)).isEmpty();
  }

  /** The names on the first page of the hash whose own records have a value. */
  private List<String> liveOnPage(ReplicaStore store, int limit) {
    var page = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), new Selected.Page(ValueType.HASH, 0, limit),
        StoreStep.Fetch.NO_LIMIT));
    return page.record().elements().stream().filter(element -> element.live(VersionVector.EMPTY, 0).isPresent())
        .map(element -> element.name().text()).toList();
  }

  /** The second answer comes from the cache of a store that has one. */
  @Test
  void aPageWithMoreElementsThanTheLimitIsAnsweredWithItsSum() {
    var store = store();
    var page = new Selected.Page(ValueType.HASH, 0, 50);
    one(store, write("h", Content.of(Bytes.of("v")), "a", "b", "c"));
    var first = (StoreAnswer.HeldPageSum) one(store, new StoreStep.FetchPage(key("h"), page, 2));
    assertThat(one(store, new StoreStep.FetchPage(key("h"), page, 2))).isEqualTo(first);
    var whole = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), page, 3));
    assertThat(first.sum()).isEqualTo(RecordHash.of(whole.record().elements()));
    one(store, write("h", Content.of(Bytes.of("v")), "b"));
    var changed = (StoreAnswer.HeldPageSum) one(store, new StoreStep.FetchPage(key("h"), page, 2));
    assertThat(changed.sum()).isNotEqualTo(first.sum());
  }

  @Test
  void aPageOfLargeElementsIsShort() {
    var store = store();
    var large = Content.of(Bytes.of(new byte[(int) Selected.Page.MAX_BYTES / 2]));
    one(store, write("h", large, "a", "b", "c", "d"));
    var first = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), new Selected.Page(ValueType.HASH, 0, 50),
        StoreStep.Fetch.NO_LIMIT));
    assertThat(first.record().elements()).hasSize(2);
    var rest = new Selected.Page(ValueType.HASH, first.lastPlace() + 1, 50);
    var second = (HeldPage) one(store, new StoreStep.FetchPage(key("h"), rest, StoreStep.Fetch.NO_LIMIT));
    assertThat(second.record().elements()).hasSize(2).doesNotContainAnyElementsOf(first.record().elements());
    assertThat(second.lastPlace()).isEqualTo(Key.LAST_PLACE);
  }

  @Test
  void aHintForACollectionHoldsItsElements() {
    var store = store();
    var stored = ((Stored) one(other(), set("h", "a", "b"))).record();
    one(store, new HintStep.Keep(ANNE, key("h"), stored));
    var fetch = new HintStep.FetchKept(key("h"), List.of(ANNE), StoreStep.Fetch.NO_LIMIT, List.of(id("a"), id("b")));
    assertThat(one(store, fetch)).isEqualTo(new Held(stored));
    var hints = ((HintAnswer.Listed) one(store, new HintStep.ListKept(ANNE, Optional.empty(), 10))).hints();
    assertThat(hints).as("each element is delivered on its own").hasSize(3)
        .allMatch(pending -> pending.hint().record().elements().isEmpty());
  }

  @Test
  void theDeletionOfAKeyStaysUntilItsElementsAreGone() {
    var store = store();
    var written = ((Stored) one(store, set("h", "a"))).record();
    one(store, wipe("h"));
    one(store, put("h", "a string"));
    one(store, wipe("h"));
    one(store, new StoreStep.Merge(key("h"), written));
    var gone = held(store, "h");
    assertThat(one(store, new ReapStep.Reap(key("h"), gone))).isEqualTo(new ReapAnswer.Reaped(false));
    var element = key("h").element(id("a"));
    var record = ((Held) one(store, new StoreStep.Fetch(element, StoreStep.Fetch.NO_LIMIT))).record();
    one(store, new StoreStep.Merge(element, record.collapse(gone.deleted(0))));
    var collapsed = ((Held) one(store, new StoreStep.Fetch(element, StoreStep.Fetch.NO_LIMIT))).record();
    assertThat(one(store, new ReapStep.Reap(element, collapsed))).isEqualTo(new ReapAnswer.Reaped(true));
    assertThat(one(store, new ReapStep.Reap(key("h"), gone))).isEqualTo(new ReapAnswer.Reaped(true));
  }

  @Test
  void anElementThatArrivesAfterTheInspectionKeepsTheDeletion() {
    var elsewhere = other();
    var written = ((Stored) one(elsewhere, set("h", "a"))).record();
    one(elsewhere, wipe("h"));
    var gone = held(elsewhere, "h");
    var store = store();
    one(store, new StoreStep.Merge(key("h"), gone));
    assertThat(ReapContract.isGoneSince(store, "h", ReapContract.watermark(store))).isTrue();

    one(store, new StoreStep.Merge(key("h"), written));

    assertThat(held(store, "h")).isEqualTo(gone);
    assertThat(one(store, new ReapStep.Reap(key("h"), gone))).isEqualTo(new ReapAnswer.Reaped(false));
  }

  /** Another replica, which has other actors. */
  private static ReplicaStore other() {
    return new MemoryReplicaStore(new HybridClock(0, SKEW_MILLIS), new SplittableRandom(2));
  }

  private static StoreStep set(String key, String... names) {
    return write(key, Content.of(Bytes.of("v")), names);
  }

  private static StoreStep remove(String key, String... names) {
    return write(key, Content.TOMBSTONE, names);
  }

  private static StoreStep write(String key, Content content, String... names) {
    return new StoreStep.Put(key(key), Content.of(CollectionState.of(ValueType.HASH)), Causality.BLIND, 0,
        SiblingLimits.NONE, Stream.of(names).map(ElementContract::id).sorted().map(id -> new ElementWrite(id, content))
            .toList());
  }

  private static StoreStep wipe(String key) {
    return new StoreStep.Put(key(key), Content.TOMBSTONE, Causality.BLIND, 0);
  }

  private static StoredRecord held(ReplicaStore store, String key, String... names) {
    var ids = Stream.of(names).map(ElementContract::id).sorted().toList();
    return ((Held) one(store, new StoreStep.Fetch(key(key), StoreStep.Fetch.NO_LIMIT, false, ids))).record();
  }

  private static TreeMap<String, Element> live(StoredRecord record) {
    var live = new TreeMap<String, Element>();
    record.liveElements(NOW.wallMillis()).forEach(element -> live.put(element.name().text(), element));
    return live;
  }

  private static Bytes id(String name) {
    return Element.id(ValueType.HASH, Bytes.of(name));
  }
}
