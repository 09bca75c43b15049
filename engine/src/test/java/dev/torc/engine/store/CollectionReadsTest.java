package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Table;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What RocksDB reads and writes for the steps on collections. The tests count its operations, not time. */
class CollectionReadsTest {
  private static final Key KEY = Batches.key("collection");
  private static final int MANY = 6_000;
  private static final long FEW = 20;

  @TempDir
  private Path directory;
  private Database database;
  private RocksReplicaStore store;
  private Batches batches;
  /** The counters of RocksDB belong to the thread. Any open database gives access to them. */
  private RocksDB counters;

  @BeforeEach
  void open() throws RocksDBException {
    database = Scratch.database(directory, Scratch.BOOT);
    store = Scratch.store(database, 1);
    batches = new Batches(store);
    batches.look(KEY, Selected.NONE);
    counters = RocksDB.open(directory.resolve("counters").toString());
    counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
  }

  @AfterEach
  void close() {
    counters.setPerfLevel(PerfLevel.DISABLE);
    counters.close();
    database.close();
  }

  @Test
  void aSummaryNeedsNoIteratorAndThenNoRead() {
    batches.add(KEY, ValueType.SET, 0, MANY);
    restart();
    var absent = Batches.key("absent");
    Runnable looks = () -> List.of(KEY, absent).forEach(key -> batches.look(key, Selected.NONE));
    batches.look(absent, new Selected.Page(ValueType.SET, 0, 10));
    assertThat(cost(looks)).isEqualTo(new Cost(2, 0, 0, 0));
    assertThat(cost(looks)).isEqualTo(new Cost(0, 0, 0, 0));
    assertThat(store.performCached(List.of(new StoreStep.Look(KEY, Selected.NONE)), Scratch.NOW)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET", "SORTED_SET", "LIST"})
  void aSmallCollectionWritesItsRootItsElementsAndOneRow(ValueType type) {
    batches.add(Batches.key("first write"), type, 0, 1);
    assertThat(cost(() -> batches.add(KEY, type, 0, 20))).isEqualTo(new Cost(0, 0, 0, 22));
    assertThat(cost(() -> batches.add(KEY, type, 0, 1))).isEqualTo(new Cost(0, 0, 0, 3));
    assertThat(cost(() -> batches.look(KEY, new Selected.Page(type, 0, 100)))).isEqualTo(new Cost(0, 0, 0, 0));
  }

  @Test
  void theDeletionOfASmallCollectionFreesItsElementsAtOnce() {
    batches.add(KEY, ValueType.HASH, 0, 10);
    assertThat(cost(() -> batches.delete(KEY))).as("the root, its entry for the reaper, the elements, and the row")
        .isEqualTo(new Cost(0, 0, 0, 13));
    assertThat(store.hasElements(KEY)).isFalse();
  }

  @Test
  void theElementsOfALargeCollectionAreDroppedAlsoAfterARestart() {
    batches.add(KEY, ValueType.SORTED_SET, 0, MANY);
    assertThat(cost(() -> batches.delete(KEY)).writes()).isLessThan(4);
    restart();
    batches.sweep();
    assertThat(store.hasElements(KEY)).isFalse();
    batches.delete(Batches.key("any"));
    assertThat(List.of(Table.ORDER, Table.SUMMARIES, Table.EXPIRY)).allMatch(table -> Scratch.isEmpty(database, table));
  }

  @ParameterizedTest
  @EnumSource(names = {"HASH", "SET"})
  void aListingReadsNoTombstone(ValueType type) {
    batches.add(KEY, type, 0, MANY);
    batches.remove(KEY, type, 100, MANY);
    var page = new Selected.Page(type, 0, 1_000);
    assertThat(cost(() -> assertThat(batches.look(KEY, page).record().elements()).hasSize(100)))
        .isEqualTo(new Cost(100, 0, 0, 0));
  }

  @Test
  void aListingReadsNoElementThatADeletionHasRemoved() {
    batches.add(KEY, ValueType.SET, 0, MANY);
    batches.delete(KEY);
    batches.add(KEY, ValueType.SET, 0, 10);
    restart();
    var page = new Selected.Page(ValueType.SET, 0, 1_000);
    assertThat(cost(() -> assertThat(batches.look(KEY, page).record().elements()).hasSize(10)))
        .isEqualTo(new Cost(12, 0, 0, 0));
  }

  @ParameterizedTest
  @EnumSource(names = {"SORTED_SET", "LIST"})
  void theEndsAreFoundAtOnceAfterManyHaveLeft(ValueType type) {
    batches.add(KEY, type, 0, MANY);
    batches.remove(KEY, type, 0, 2_000);
    batches.remove(KEY, type, 3_000, MANY);
    for (int starts = 0; starts < 2; starts++) {
      for (boolean isReversed : new boolean[] {false, true}) {
        var cost = cost(() -> assertThat(batches.look(KEY, Batches.range(type, isReversed, 0, 1)).survey().listed())
            .extracting(Element::id).containsExactly(Batches.id(type, isReversed ? 2_999 : 2_000)));
        assertThat(cost.gets() + cost.passed()).isLessThan(FEW);
      }
      restart();
    }
  }

  @Test
  void aSkippedElementIsNotRead() {
    batches.add(KEY, ValueType.LIST, 0, MANY);
    assertThat(cost(() -> batches.look(KEY, Batches.range(ValueType.LIST, false, 5_000, 1))).gets()).isZero();
  }

  /** The positions are compared with a list in memory, while elements come and go. */
  @Test
  void aSkipJumpsOverWhatEarlierOnesHaveCounted() {
    var random = new SplittableRandom(1);
    var numbers = new TreeSet<>(LongStream.range(0, MANY).boxed().toList());
    batches.add(KEY, ValueType.LIST, 0, MANY);
    for (int i = 0; i < 300; i++) {
      long first = random.nextLong(MANY);
      var changed = LongStream.range(first, first + random.nextInt(1, 300)).boxed().toList();
      if (random.nextInt(3) == 0) {
        batches.remove(KEY, ValueType.LIST, first, first + changed.size());
        changed.forEach(numbers::remove);
      } else {
        batches.add(KEY, ValueType.LIST, first, first + changed.size());
        numbers.addAll(changed);
      }
      long from = random.nextBoolean() ? 0 : random.nextLong(MANY / 2);
      long to = random.nextBoolean() ? Long.MAX_VALUE : from + random.nextLong(MANY);
      var range = new Selected.Range(ValueType.LIST, Optional.of(BigEndian.of(from)).filter(any -> from > 0),
          Optional.of(BigEndian.of(to)).filter(any -> to < Long.MAX_VALUE), random.nextBoolean(),
          random.nextInt(MANY / 2),
          random.nextInt(3), List.of());
      var within = numbers.subSet(from, true, to, false);
      var survey = batches.look(KEY, range).survey();
      assertThat(survey.count())
          .isEqualTo(range.limit() == 0 ? within.size() : Math.min(within.size(), range.skipped()));
      assertThat(survey.listed().stream().map(it -> BigEndian.read(it.name())).toList()).isEqualTo(
          (range.isReversed() ? within.descendingSet() : within).stream().skip(range.skipped()).limit(range.limit())
              .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondSkipPassesFewEntries(boolean isReversed) {
    batches.add(KEY, ValueType.LIST, 0, MANY);
    batches.look(KEY, Batches.range(ValueType.LIST, false, 4_000, 1));
    assertThat(cost(() -> batches.look(KEY, Batches.range(ValueType.LIST, isReversed, 3_000, 1))).passed())
        .isLessThan(100);
  }

  @Test
  void writesKeepThePositionsCurrent() {
    batches.add(KEY, ValueType.SORTED_SET, 0, 1_000);
    assertThat(batches.look(KEY, below(990)).survey().count()).isEqualTo(990);
    batches.add(KEY, ValueType.SORTED_SET, 1_000, MANY);
    batches.remove(KEY, ValueType.SORTED_SET, 100, 600);
    assertThat(cost(() -> assertThat(batches.look(KEY, below(5_000)).survey().count()).isEqualTo(4_500)).passed())
        .isLessThan(150);
  }

  @Test
  void afterARestartTheIndexIsReadOnceInShortSteps() {
    batches.add(KEY, ValueType.SORTED_SET, 0, 15_000);
    restart();
    var rank = new StoreStep.Look(KEY, below(14_000));
    var first = cost(() -> assertThat(Scratch.one(store, rank).content()).isInstanceOfSatisfying(
        StoreAnswer.Failed.class, failed -> assertThat(failed.cause()).isEqualTo(StoreAnswer.Cause.COUNTING)));
    var second = cost(() -> assertThat(batches.look(KEY, rank.selected()).survey().count()).isEqualTo(14_000));
    assertThat(first.passed()).isLessThan(13_000);
    assertThat(first.passed() + second.passed()).isLessThan(14_400);
    assertThat(cost(() -> batches.look(KEY, below(12_345))).passed()).isLessThan(100);
  }

  private static Selected.Range below(long score) {
    return Selected.Range.between(ValueType.SORTED_SET, Optional.empty(), Optional.of(StoredScore.of((double) score)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200})
  void aSearchReadsNoItemThatItPasses(int padding) {
    LongFunction<Bytes> values = number -> Bytes.of("x".repeat(padding) + number);
    batches.write(KEY, ValueType.LIST, 0, MANY, number -> Content.of(values.apply(number)));
    var search = Batches.range(ValueType.LIST, false, 0, 1).matching(values.apply(5_000), 9);
    var cost = cost(() -> assertThat(batches.look(KEY, search).survey().listed()).extracting(Element::id)
        .containsExactly(Batches.id(ValueType.LIST, 5_000)));
    assertThat(cost.gets()).as("the match, and the items from before the index").isLessThanOrEqualTo(1 + Summary.FEW);
  }

  @Test
  @Timeout(60)
  void deletedEntriesThatReadsKeepPassingAreCompacted() {
    batches.add(KEY, ValueType.SET, 0, MANY);
    batches.remove(KEY, ValueType.SET, 300, MANY);
    long passed = Long.MAX_VALUE;
    while (passed > 300) {
      passed = cost(() -> assertThat(members()).hasSize(300)).passed();
      database.onSecond();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void aMergedReadGetsASmallCollectionOnOnePageAlsoAfterALargeOne(int tombstones) {
    batches.add(KEY, ValueType.SET, 0, MANY);
    batches.delete(KEY);
    batches.sweep();
    batches.add(KEY, ValueType.SET, 0, 20);
    batches.remove(KEY, ValueType.SET, 0, tombstones);

    var page = (StoreAnswer.HeldPage) Scratch.one(store,
        new StoreStep.FetchPage(KEY, new Selected.Page(ValueType.SET, 0, 1_000), Integer.MAX_VALUE));

    assertThat(page.record().elements()).hasSize(20);
    assertThat(page.lastPlace()).isEqualTo(Key.LAST_PLACE);
  }

  private List<Element> members() {
    var members = new ArrayList<Element>();
    for (int place = 0; place <= Key.LAST_PLACE;) {
      var seen = batches.look(KEY, new Selected.Page(ValueType.SET, place, 1_000));
      members.addAll(seen.record().elements());
      place = seen.lastPlace() + 1;
    }
    return members;
  }

  @Test
  void anExpiredFieldIsFoundByTheIndex() {
    batches.add(KEY, ValueType.HASH, 0, MANY);
    batches.write(KEY, ValueType.HASH, 7, 8, number -> Content.of(Bytes.EMPTY, Scratch.NOW.wallMillis()));
    var cost = cost(
        () -> assertThat(batches.look(KEY, Batches.range(ValueType.HASH, false, 0, 9)).survey().listed()).hasSize(1));
    assertThat(cost.gets() + cost.passed()).isLessThan(FEW);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void thePagesOfAScanHaveEachMatchInItsRangesOnce(int number) {
    var keys = IntStream.range(0, 5_000).mapToObj(i -> Key.of(number, Bytes.of("k" + i))).sorted().toList();
    var record = StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(7, 1), Content.of(Bytes.of("v")));
    store.perform(keys.stream().<StoreStep>map(key -> new StoreStep.Merge(key, record)).toList(), Scratch.NOW);
    var ranges = List.of(new SlotRange(4_000, 9_000), new SlotRange(13_000, 16_000));
    for (var pattern : Stream.of("k*", "*7", "*77", "*777", "none").map(Glob::of).toList()) {
      var found = new ArrayList<Key>();
      for (var from = ScanPoint.START; !from.isEnd();) {
        var scan = new StoreStep.Scan(number, ranges, from, 50, false, Optional.of(pattern));
        var page = (StoreAnswer.Page) Scratch.one(store, scan);
        assertThat(page.next()).isGreaterThan(from);
        found.addAll(page.keys());
        from = page.next();
      }
      assertThat(found).isEqualTo(keys.stream().filter(key -> pattern.matches(key.bytes())
          && ranges.stream().anyMatch(range -> range.from() <= key.slot() && key.slot() <= range.to())).toList());
    }
  }

  @Test
  void aScanDoesNotReadTheElementsOfAnyDatabase() {
    var keys = List.of(KEY, Key.of(3, KEY.bytes()), Key.of(3, Bytes.of("other")), Key.of(4, Bytes.of("third")));
    keys.forEach(key -> batches.add(key, ValueType.SET, 0, 2_000));
    for (int number : new int[] {0, 3, 4, 5}) {
      var scan = new StoreStep.Scan(number, SlotRange.ALL, ScanPoint.START, 10);
      var expected = keys.stream().filter(key -> key.database() == number).sorted().toList();
      assertThat(cost(() -> assertThat(Scratch.one(store, scan))
          .isEqualTo(new StoreAnswer.Page(expected, ScanPoint.END))).passed()).isLessThan(2 * FEW);
    }
  }

  /** @param passed entries over which an iterator has moved, deleted ones included */
  private record Cost(long gets, long seeks, long passed, long writes) {}

  private Cost cost(Runnable work) {
    var tables = database.enter();
    database.leave();
    long before = tables.sequence();
    var counted = counters.getPerfContext();
    counted.reset();
    work.run();
    return new Cost(counted.getFromMemtableCount(), counted.getSeekChildSeekCount(),
        counted.getInternalKeySkippedCount() + counted.getInternalDeleteSkippedCount(), tables.sequence() - before);
  }

  private void restart() {
    database.close();
    database = Scratch.database(directory, Scratch.BOOT);
    store = Scratch.store(database, 2);
    batches = new Batches(store);
    // RocksDB counts no read of an empty memtable.
    batches.add(Batches.key("any"), ValueType.SET, 0, 1);
  }
}
