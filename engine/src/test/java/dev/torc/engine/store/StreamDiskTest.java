package dev.torc.engine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.workload.RandomCommands;
import dev.torc.engine.Batches;
import dev.torc.engine.Scratch;
import dev.torc.engine.database.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Commands on a stream, with their writes in RocksDB. The store in memory makes each summary from all elements. */
class StreamDiskTest {
  private static final Key KEY = Batches.key("x0");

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

  @Test
  void aTrimmingWritesNoEntryAndLeavesNoRecordOfThem() {
    add(500);
    run("XGROUP CREATE x0 g 0", "XREADGROUP GROUP g c COUNT 2 STREAMS x0 >");
    var writes = execute(store, "XTRIM x0 MAXLEN 10").writes;
    assertThat(writes.elements()).as("the header").hasSize(1);
    commit(writes);
    assertThat(storedElements()).as("entries, header, group, consumer, pending, their index").isEqualTo(10 + 3 + 2 + 2);
    assertThat(run("XRANGE x0 - + COUNT 1")).contains("1-490");
    assertThat(run("XPENDING x0 g")).startsWith("*4 :2");
  }

  @Test
  void theEntriesOfALargeTrimmingAreDroppedInTheBackgroundAlsoAfterARestart() {
    add(30_000);
    assertThat(run("XTRIM x0 MINID 1-27000")).isEqualTo(":27000");
    restart();
    assertThat(run("XLEN x0", "XRANGE x0 - + COUNT 1")).startsWith(":3000").contains("1-27000");
    assertThat(summary()).isEqualTo(model.summary(KEY));
    new Batches(store).sweep();
    assertThat(storedElements()).isEqualTo(3_001);
    assertThat(summary()).isEqualTo(model.summary(KEY));
  }

  @Test
  void aCappedStreamPassesNoTrimmedEntryAgain() throws RocksDBException {
    for (int i = 0; i < 200; i++) {
      run(Collections.nCopies(100, "XADD x0 MAXLEN ~ 1000 1-* f v").toArray(String[]::new));
    }
    try (var counters = RocksDB.open(directory.resolve("counters").toString())) {
      counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
      counters.getPerfContext().reset();
      run("XADD x0 MAXLEN 1000 1-* f v", "XRANGE x0 - + COUNT 1", "XREVRANGE x0 + - COUNT 1");
      var context = counters.getPerfContext();
      assertThat(context.getInternalDeleteSkippedCount() + context.getInternalKeySkippedCount()).isLessThan(50);
      counters.setPerfLevel(PerfLevel.DISABLE);
    }
    assertThat(storedElements()).isEqualTo(1_001);
  }

  /** Hints and repair bring a replica the records of a key and of its elements in any order. */
  @ParameterizedTest
  @ValueSource(ints = {4, 20, 100})
  @Tag("long")
  void theSummaryIsRightWhateverTheOrderOfTheWrites(int names) {
    var random = new Random(names);
    var commands = new RandomCommands(random, "x", names);
    var source = new MemoryReplicaStore(new HybridClock(0, 5_000), random);
    var underWay = new ArrayList<StoreStep.Merge>();
    for (int i = 0; i < 600; i++) {
      var line = commands.next();
      var lines = line.startsWith("XADD") ? Collections.nCopies(random.nextInt(1, names), line) : List.of(line);
      var writes = execute(source, lines.stream().map(it -> it.replace("x1", "x0")).toArray(String[]::new)).writes;
      Scratch.one(source, new StoreStep.Commit(KEY, writes));
      underWay.add(new StoreStep.Merge(KEY, writes.withElements(List.of())));
      writes.elements().forEach(it -> underWay.add(new StoreStep.Merge(KEY.element(it.id()), it.record())));
      while (underWay.size() > (i % 50 < 25 ? 0 : 5 * names)) {
        var step = underWay.remove(random.nextInt(underWay.size()));
        List.of(store, model).forEach(each -> Scratch.one(each, step));
      }
      assertThat(summary()).as("after %d: %s", i, line).isEqualTo(model.summary(KEY));
      if (i % 100 == 99) {
        restart();
        new Batches(store).sweep();
      }
    }
  }

  private record Executed(String reply, StoredRecord writes) {}

  private static Executed execute(ReplicaStore at, String... lines) {
    var request = SimPrograms.request(lines);
    var job = new Round.Job<>(0, new Work.Program(request.program()), request.keys(), KEY, true, Long.MAX_VALUE,
        new Fetched(), false, 0);
    var round = new Round<>(List.of(job), new Round.Setting(Scratch.NOW.wallMillis(), 0, 6_000, key -> true),
        new CopyCache());
    round.run(SimPrograms::run, look -> look(at, look), cold -> false, () -> false);
    var group = round.groups().getFirst();
    return new Executed(SimPrograms.Run.of(group.jobs().getFirst().reply()).orElseThrow().text(),
        group.keys().getFirst().writes());
  }

  /** Each look that finds the count behind continues it. */
  private static StoreAnswer.Seen look(ReplicaStore at, StoreStep.Look look) {
    return Stream.generate(() -> Scratch.one(at, look).content()).limit(100).filter(StoreAnswer.Seen.class::isInstance)
        .map(StoreAnswer.Seen.class::cast).findFirst().orElseThrow();
  }

  private String run(String... lines) {
    var executed = execute(store, lines);
    commit(executed.writes);
    return executed.reply;
  }

  private void commit(StoredRecord writes) {
    List.of(store, model).forEach(each -> assertThat(Scratch.one(each, new StoreStep.Commit(KEY, writes)))
        .isInstanceOf(StoreAnswer.Merged.class));
  }

  private void add(int entries) {
    for (int added = 0; added < entries; added += 500) {
      run(Collections.nCopies(500, "XADD x0 1-* f v").toArray(String[]::new));
    }
  }

  private Summary summary() {
    return look(store, new StoreStep.Look(KEY, Selected.NONE)).summary();
  }

  private int storedElements() {
    int count = 0;
    for (var from = ScanPoint.START; !from.isEnd();) {
      var page = (StoreAnswer.Page) Scratch
          .one(store, new StoreStep.Scan(StoreStep.ELEMENTS, SlotRange.ALL, from, 1_000)).content();
      count += page.keys().size();
      from = page.next();
    }
    return count;
  }

  private void restart() {
    close();
    open();
  }
}
