package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.LoanStep;
import dev.torc.cluster.data.storage.ReadStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** A store with more bytes of records than its answers may have. */
class LargeRecordsTest {
  private static final int MIB = 1 << 20;
  private static final long LIMIT_BYTES = 16L * MIB;
  private static final int RECORDS = 40;
  private static final Content LARGE = Content.of(Bytes.of(new byte[MIB]));
  private static final Content SMALL = Content.of(Bytes.of("small"));
  private static final Key HASH = key(-1);
  private static final NodeId OWNER = new NodeId(7);
  private static final List<Bytes> IDS = IntStream.range(0, RECORDS)
      .mapToObj(i -> Element.id(ValueType.HASH, Bytes.of("f" + i))).sorted().toList();

  private Database database;
  private RocksReplicaStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    database = Database.open(new EngineConfig(directory, 1, 8L * MIB, 64L * MIB, MIB, WriteSync.EVERYSEC, 10_000,
        LIMIT_BYTES, 5_000, 0).withMaxAbsenceMillis(Long.MAX_VALUE), Scratch.host(Scratch.BOOT, 1));
    database.onFormat(Format.CURRENT);
    store = Scratch.store(database, 1);
  }

  @AfterEach
  void close() {
    store.close();
    database.close();
  }

  @Test
  void noKindOfReadOfManyKeysPassesTheLimit() {
    IntStream.range(0, RECORDS).forEach(i -> {
      perform(put(key(i), LARGE));
      perform(new HintStep.Keep(OWNER, key(i), written(1, LARGE)));
    });

    for (var kind : List.<IntFunction<ReadStep>>of(i -> new StoreStep.Fetch(key(i), StoreStep.Fetch.NO_LIMIT),
        i -> new StoreStep.Look(key(i), Selected.NONE), i -> new LoanStep.Take(key(i), i, List.of()),
        i -> new StoreStep.FetchPage(key(i), new Selected.Page(ValueType.HASH, 0, 1), StoreStep.Fetch.NO_LIMIT),
        i -> new StoreStep.FetchRange(key(i), Selected.Range.count(ValueType.HASH)),
        i -> new HintStep.FetchKept(key(i), List.of(OWNER), StoreStep.Fetch.NO_LIMIT, List.of()))) {
      var whole = performAll(i -> kind.apply(i).outlining(Outlines.WHOLE));
      var outlines = performAll(i -> kind.apply(i).outlining(Outlines.LARGE_BYTES));

      assertThat(AnswerSizes.of(whole)).as("%s", kind.apply(0)).isBetween(LIMIT_BYTES, LIMIT_BYTES + 2L * MIB);
      assertThat(outlines).as("%s", kind.apply(0)).noneMatch(StoreAnswer.Failed.class::isInstance);
      assertThat(AnswerSizes.of(outlines)).as("%s", kind.apply(0)).isZero();
    }
  }

  @Test
  void manyElementsAreRefusedWholeAndAnsweredAsOutlines() {
    fillHash();
    IDS.forEach(id -> perform(new HintStep.Keep(OWNER, HASH.element(id), written(1, LARGE))));

    for (var step : List.<ReadStep>of(new StoreStep.Fetch(HASH, StoreStep.Fetch.NO_LIMIT, false, IDS),
        new StoreStep.Look(HASH, new Selected.Ids(IDS)), new LoanStep.Take(HASH, 1, IDS),
        new HintStep.FetchKept(HASH, List.of(OWNER), StoreStep.Fetch.NO_LIMIT, IDS))) {
      assertThat(perform(step.outlining(Outlines.WHOLE))).isEqualTo(AnswerSizes.tooLarge(LIMIT_BYTES));
      assertThat(AnswerSizes.of(perform(step.outlining(Outlines.SMALL_BYTES)))).as("%s", step.getClass())
          .isBetween(RECORDS * AnswerSizes.ELEMENT_BYTES, 2 * RECORDS * AnswerSizes.ELEMENT_BYTES);
    }
  }

  @Test
  void answersThatWaitForTheirEventLoopCountAgainstTheLimit() {
    perform(put(key(0), LARGE));
    var fetch = new StoreStep.Fetch(key(0), StoreStep.Fetch.NO_LIMIT);
    store.undeliveredBytes().set(LIMIT_BYTES + 1);

    assertThat(perform(fetch)).isInstanceOf(StoreAnswer.Failed.class);
    assertThat(store.performInAnyEpoch(List.of(fetch), Scratch.NOW).getFirst()).isInstanceOf(StoreAnswer.Held.class);
    assertThat(perform(put(key(0), SMALL))).isInstanceOf(StoreAnswer.Stored.class);
  }

  @Test
  void aWriteReplacesAnyBytesOfElements() {
    fillHash();

    assertThat(perform(putAll(Causality.BLIND))).isInstanceOf(StoreAnswer.Stored.class);

    assertThat(IDS).allSatisfy(id -> assertThat(contents(HASH.element(id))).containsExactly(SMALL));
  }

  @Test
  void aWriteThatKeepsTooManyBytesOfSiblingsIsRefusedAndChangesNothing() {
    fillHash();

    assertThat(perform(putAll(Causality.after(Context.NOTHING)))).isEqualTo(AnswerSizes.tooLarge(LIMIT_BYTES));

    assertThat(IDS).allSatisfy(id -> assertThat(contents(HASH.element(id))).containsExactly(LARGE));
  }

  @Test
  void aCommitThatKeepsTooManyBytesOfSiblingsFinishesInPieces() {
    fillHash();
    var writes = written(9, Content.of(CollectionState.of(ValueType.HASH)))
        .withElements(IDS.stream().map(id -> new Element(id, written(9, SMALL))).toList());

    assertThat(perform(new StoreStep.Commit(HASH, writes))).isInstanceOf(StoreAnswer.Merged.class);

    assertThat(IDS).allSatisfy(id -> assertThat(contents(HASH.element(id))).containsExactlyInAnyOrder(LARGE, SMALL));
    assertThat(held(HASH).version().covers(writes.version())).isTrue();
  }

  @Test
  void aScanCopiesNoValueOfAKeyThatDoesNotMatchAndStillEndsItsPageByTheirSize() {
    IntStream.range(0, 12).forEach(i -> perform(put(key(i), LARGE)));
    var scan = new StoreStep.Scan(0, SlotRange.ALL, ScanPoint.START, 100, false, Optional.of(Glob.of("absent*")));
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    assertThat(((StoreAnswer.Page) perform(scan)).next().isEnd()).isFalse();

    long before = threads.getCurrentThreadAllocatedBytes();
    perform(scan);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(MIB);
  }

  @Test
  void aScanOutsideDatabaseZeroPassesOtherNamesWithoutTheirRecords() {
    IntStream.range(0, 12).forEach(i -> perform(put(Key.of(3, key(i).bytes()), LARGE)));

    assertThat(perform(new StoreStep.Scan(3, SlotRange.ALL, ScanPoint.START, 9, false, Optional.of(Glob.of("no*")))))
        .isEqualTo(new StoreAnswer.Page(List.of(), ScanPoint.END));
  }

  @Test
  void noTableOfOutlinesIsCreatedUntilTheFormatIsKnown() {
    database.onFormat(0);
    perform(put(key(0), LARGE));

    var seen = (StoreAnswer.Seen) perform(StoreStep.Look.atOutline(key(0)));

    assertThat(Outlines.omittedBytes(seen.record())).isEqualTo(MIB);
    try {
      assertThat(database.enter().has(Table.OUTLINES)).isFalse();
    } finally {
      database.leave();
    }
  }

  @Test
  void aScanOutsideDatabaseZeroFindsEachNameWithAPrefixOfAnyLength() {
    var keys = IntStream.range(1, 140).mapToObj(length -> Key.of(3, Bytes.of("p".repeat(length)))).toList();
    keys.forEach(key -> perform(put(key, Content.of(Bytes.of("v")))));
    for (int i = 0; i < keys.size(); i++) {
      var page = (StoreAnswer.Page) perform(new StoreStep.Scan(3, SlotRange.ALL, ScanPoint.START, 1_000, false,
          Optional.of(Glob.beginningWith(keys.get(i).bytes()))));
      assertThat(page.keys()).containsExactlyInAnyOrderElementsOf(keys.subList(i, keys.size()));
    }
  }

  @Test
  void theStoredOutlineIsAlwaysThatOfItsRecord() throws RocksDBException {
    var random = new SplittableRandom(1);
    var keys = List.of(key(0), key(1), HASH.element(IDS.getFirst()));
    for (int i = 1; i < 400; i++) {
      var key = keys.get(random.nextInt(keys.size()));
      var value = Content.of(Bytes.of(new byte[random.nextInt(2 * StoredOutlines.ABOVE_BYTES)]),
          random.nextInt(4) == 0 ? 1 : Content.NEVER);
      switch (random.nextInt(5)) {
        case 0 -> perform(put(key, Content.TOMBSTONE));
        case 1 -> perform(new StoreStep.Merge(key, written(i, value)));
        case 2 -> perform(new ReapStep.Release(key, held(key)));
        case 3 -> store.sweepExpired(10, Scratch.NOW);
        default -> perform(put(key, value));
      }
      for (var each : keys) {
        var record = held(each);
        assertThat(storedOutline(each)).as("step %d", i).isEqualTo(
            record.valueBytes() > StoredOutlines.ABOVE_BYTES ? Outlines.of(record, Outlines.SMALL_BYTES) : null);
      }
    }
  }

  private StoredRecord storedOutline(Key key) throws RocksDBException {
    try {
      return StoredOutlines.find(database.enter(), key);
    } finally {
      database.leave();
    }
  }

  private void fillHash() {
    IDS.forEach(id -> perform(putElements(Causality.BLIND, Stream.of(new ElementWrite(id, LARGE)))));
  }

  private static StoreStep putAll(Causality causality) {
    return putElements(causality, IDS.stream().map(id -> new ElementWrite(id, SMALL)));
  }

  private static StoreStep putElements(Causality causality, Stream<ElementWrite> writes) {
    return new StoreStep.Put(HASH, Content.of(CollectionState.of(ValueType.HASH)), causality, 0, SiblingLimits.NONE,
        writes.toList());
  }

  private static StoreStep put(Key key, Content content) {
    return new StoreStep.Put(key, content, Causality.BLIND, 0);
  }

  private static StoredRecord written(int actor, Content content) {
    return StoredRecord.EMPTY.update(VersionVector.EMPTY, new Dot(100 + actor, 1), content);
  }

  private static Key key(int number) {
    return Key.of(Bytes.of("k" + number));
  }

  private StoredRecord held(Key key) {
    return ((StoreAnswer.Held) perform(new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT))).record();
  }

  private List<Content> contents(Key key) {
    return held(key).siblings().stream().map(it -> it.content()).toList();
  }

  private StoreAnswer perform(StoreStep step) {
    return Scratch.one(store, step).content();
  }

  private List<StoreAnswer> performAll(IntFunction<StoreStep> step) {
    return store.perform(IntStream.range(0, RECORDS).mapToObj(step).toList(), Scratch.NOW);
  }
}
