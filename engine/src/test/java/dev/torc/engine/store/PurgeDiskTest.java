package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What RocksDB reads and writes for commands that remove or store many elements, and what is left afterwards. */
class PurgeDiskTest {
  private static final Key KEY = Batches.key("k");
  private static final int MANY = 2_000;
  private static final int KEPT = 10;

  @TempDir
  private Path directory;
  private final MemoryReplicaStore model = new MemoryReplicaStore(new HybridClock(0, 5_000), new Random(1));
  private Database database;
  private RocksReplicaStore store;

  @BeforeEach
  void open() {
    database = Scratch.database(directory, Scratch.BOOT);
    store = Scratch.store(database, 1);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @ParameterizedTest
  @CsvSource({"RPUSH k| #, LTRIM k -10 -1", "RPUSH k| #, LTRIM k 700 709", "ZADD k| # #, ZREMRANGEBYRANK k 5 -6",
      "ZADD k| # #, ZREMRANGEBYSCORE k -inf (1990", "ZADD k| 0 m#, ZREMRANGEBYLEX k - (m990"})
  void aTrimCostsWhatStaysAndTheStoreDropsTheRestAlsoAfterARestart(String add, String trim) throws RocksDBException {
    fill(add, MANY);
    var cost = cost(() -> run(trim));

    assertThat(summary().count()).isEqualTo(KEPT);
    assertThat(cost.gets).isLessThan(4 * KEPT);
    assertThat(cost.writes).isLessThan(3 * KEPT);
    close();
    open();
    var drop = cost(() -> new Batches(store).sweep());
    assertThat(drop.gets).isLessThan(MANY / 50);
    assertThat(drop.writes).as("the record and its entry of the index").isBetween(2L * (MANY - KEPT), 2L * MANY + 50);
    assertThat(stored()).hasSize(KEPT);
    assertThat(summary()).isEqualTo(model.summary(KEY));
  }

  @ParameterizedTest
  @CsvSource({"RPUSH k| #, LPOP k 199, 10", "SADD k| #, SPOP k 199, 10", "ZADD k| # #, ZPOPMIN k 199, 10",
      "ZADD k| # #, ZPOPMAX k 200, 0"})
  void elementsThatOneRequestRemovesOneByOneNeedNoTombstonesIfFewStay(String add, String pop, int left) {
    fill(add, MANY);
    var writes = run(Collections.nCopies(10, pop).toArray(String[]::new));

    assertThat(writes.elements()).hasSize(left).allMatch(it -> it.record().hasValue());
    assertThat(summary().count()).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource({"RPUSH k| #, 0", "SADD k| #, 2", "ZADD k| # #, 2"})
  void aNewElementWritesTwoRows(String add, int getsForEach) throws RocksDBException {
    fill(add.replace("#", "-1#"), 100);
    var cost = cost(() -> fill(add, MANY));

    assertThat(cost.writes).isLessThan(2 * MANY + 20);
    assertThat(cost.gets).isLessThan(getsForEach * MANY + 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void piecesInTheOrderOfTheirIdsOrPlacesAreStoredWithoutReads(boolean isByPlace) throws RocksDBException {
    var ids = IntStream.range(0, MANY).mapToObj(i -> id(ValueType.SET, "" + i))
        .sorted(isByPlace ? Comparator.comparingInt(Key::place) : Comparator.<Bytes>naturalOrder()).toList();
    var cost = cost(() -> IntStream.range(0, MANY / 100).forEach(piece -> perform(put(CollectionState.of(ValueType.SET),
        ids.subList(100 * piece, 100 * piece + 100).stream().sorted()
            .map(id -> new ElementWrite(id, Content.of(Bytes.EMPTY))).toList()))));

    assertThat(cost.gets).isLessThan(20);
    assertThat(summary()).isEqualTo(model.summary(KEY));
  }

  @Test
  void aTrimThatKeepsMostWritesThreeRowsForEachItem() throws RocksDBException {
    fill("RPUSH k| #", MANY);
    var cost = cost(() -> run("LTRIM k 500 -1"));

    assertThat(cost.writes).as("the tombstone, its entry for the reaper, the index").isLessThan(3 * 500 + 20);
    assertThat(cost.gets).isLessThan(2 * 500 + 20);
  }

  @Test
  void aKeyWithAPlainWriteGetsTombstones() {
    fill("SADD k| #", 20);
    perform(put(CollectionState.of(ValueType.SET),
        List.of(new ElementWrite(id(ValueType.SET, "plain"), Content.of(Bytes.EMPTY)))));

    assertThat(run("SPOP k 20").elements()).hasSize(20).noneMatch(it -> it.record().hasValue());
  }

  @Test
  void aRollbackTakesThePurgeBack() {
    fill("RPUSH k| #", 20);
    run("EVAL trimAndFail 1 k", "LPOP k");

    assertThat(summary().count()).isEqualTo(19);
  }

  /** Hints and repair bring a replica old and new records in any order, while it drops what is purged. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void eachOrderOfTheRecordsEndsWithTheSameElements(int seed) {
    var random = new Random(seed);
    var source = new MemoryReplicaStore(new HybridClock(0, 5_000), random);
    var records = new ArrayList<StoreStep>();
    if (seed % 2 == 0) {
      publish(source, records);
    } else {
      commit(source, execute(source, line("ZADD k| # #", 60)), records);
    }
    for (var line : List.of("ZREMRANGEBYSCORE k 0 44", "ZADD k 3 3 90 50", "ZREM k 3", "ZREMRANGEBYRANK k 1 -4")) {
      commit(source, execute(source, line), records);
    }
    records.addAll(List.copyOf(records));
    Collections.shuffle(records, random);
    for (var merge : records) {
      perform(merge);
      assertThat(summary()).isEqualTo(model.summary(KEY));
      if (random.nextInt(20) == 0) {
        new Batches(store).sweep();
      }
    }
    assertThat(
        look(store, new StoreStep.Look(KEY, Batches.range(ValueType.SORTED_SET, false, 0, 99))).survey().listed())
        .map(it -> it.name().text()).containsExactly("45", "58", "59", "50");
    assertThat(summary()).isEqualTo(source.summary(KEY));
  }

  private static void publish(ReplicaStore source, List<StoreStep> records) {
    var publication = Publication.begin(77, 1);
    var writes = IntStream.range(0, 60)
        .mapToObj(i -> new ElementWrite(id(ValueType.SORTED_SET, "" + i), Content.of(StoredScore.of(i))))
        .sorted(Comparator.comparing(ElementWrite::id)).toList();
    var staged = (StoreAnswer.Stored) Scratch.one(source, put(publication.preparing(ValueType.SORTED_SET), writes));
    commit(source, staged.record(), records);
    commit(source, execute(source, new Work.Publish(publication, ValueType.SORTED_SET, Content.NEVER, false, List.of(),
        Optional.empty())), records);
  }

  private static StoreStep put(CollectionState state, List<ElementWrite> writes) {
    return new StoreStep.Put(KEY, Content.of(state), Causality.BLIND, 0, SiblingLimits.NONE, writes);
  }

  private static Bytes id(ValueType type, String name) {
    return Element.id(type, Bytes.of(name));
  }

  private static void commit(ReplicaStore source, StoredRecord writes, List<StoreStep> records) {
    Scratch.one(source, new StoreStep.Commit(KEY, writes));
    records.addAll(new StoreStep.Merge(KEY, writes).pieces());
  }

  private static String line(String add, int elements) {
    var parts = add.split("\\|", 2);
    return IntStream.range(0, elements).mapToObj(i -> parts[1].replace("#", "" + i))
        .collect(Collectors.joining("", parts[0], ""));
  }

  private void fill(String add, int elements) {
    run(line(add, elements));
  }

  private StoredRecord run(String... lines) {
    var writes = execute(store, new Work.Program(SimPrograms.request(lines).program()));
    perform(new StoreStep.Commit(KEY, writes));
    return writes;
  }

  private void perform(StoreStep step) {
    var answer = Scratch.one(store, step);
    assertThat(answer).isNotInstanceOf(StoreAnswer.Failed.class);
    Scratch.one(model, answer instanceof StoreAnswer.Stored it ? new StoreStep.Merge(KEY, it.record()) : step);
  }

  private static StoredRecord execute(ReplicaStore at, String line) {
    return execute(at, new Work.Program(SimPrograms.request(line).program()));
  }

  private static StoredRecord execute(ReplicaStore at, Work work) {
    var job = new Round.Job<>(0, work, List.of(KEY), KEY, true, Long.MAX_VALUE, new Fetched(), false, 0);
    var round = new Round<>(List.of(job), new Round.Setting(Scratch.NOW.wallMillis(), 0, 6_000, key -> true),
        new CopyCache());
    round.run(SimPrograms::run, look -> look(at, look), cold -> false, () -> false);
    return round.groups().getFirst().keys().getFirst().writes();
  }

  /** Each look that finds the count behind continues it. */
  private static StoreAnswer.Seen look(ReplicaStore at, StoreStep.Look look) {
    return Stream.generate(() -> Scratch.one(at, look).content()).limit(100).filter(StoreAnswer.Seen.class::isInstance)
        .map(StoreAnswer.Seen.class::cast).findFirst().orElseThrow();
  }

  private Summary summary() {
    return look(store, new StoreStep.Look(KEY, Selected.NONE)).summary();
  }

  /** The elements of which the store has a record. */
  private List<Key> stored() {
    return model.records().keySet().stream().filter(key -> key.isElement() && !((StoreAnswer.Held) Scratch
        .one(store, new StoreStep.Fetch(key, StoreStep.Fetch.NO_LIMIT)).content()).record().isEmpty()).toList();
  }

  private record Cost(long gets, long writes) {}

  /** The counters of RocksDB belong to the thread. Any open database gives access to them. */
  private Cost cost(Runnable work) throws RocksDBException {
    var tables = database.enter();
    database.leave();
    try (var counters = RocksDB.open(directory.resolve("counters").toString())) {
      counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
      counters.getPerfContext().reset();
      long before = tables.sequence();
      work.run();
      var cost = new Cost(counters.getPerfContext().getFromMemtableCount(), tables.sequence() - before);
      counters.setPerfLevel(PerfLevel.DISABLE);
      return cost;
    }
  }
}
