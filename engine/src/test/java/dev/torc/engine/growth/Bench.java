package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.torc.cluster.batch.Work;
import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Need;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramHost;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.program.ProgramRunner;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.script.Script;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Runs programs as an executor does, on one thread and over one store in RocksDB, and counts their work. */
final class Bench implements AutoCloseable {
  private static final long MEGABYTE = 1 << 20;
  private static final int BYTES_OF_A_RECORD = 1 << 10;
  private static final Script LOOP = Script.compile(Bytes.of("""
      local size = tonumber(ARGV[1])
      for at = 2, #ARGV, size do redis.call(unpack(ARGV, at, at + size - 1)) end"""));
  private static final ProgramRunner RUNNER = new ProgramRunner(
      new ProgramLimits(1 << 10, new CommandLimits(64 << 20, 256 << 20), 64 << 20, 1_000, 1_000));

  /**
   * @param records the looks at the store, the records that they return or that are written, and the KiB of their
   *   values
   * @param steps what RocksDB has done: reads, seeks, writes, and the steps of iterators, also over deleted entries
   */
  record Cost(long records, long steps) {}

  enum Way {
    /** At a replica. The writes are dropped. */
    LOCAL,
    /** At an executor that is no replica. The writes are dropped. */
    FETCHING,
    /** At a replica, which also stores the writes. */
    COMMITTED
  }

  private final Database database;
  private final RocksReplicaStore store;
  private final CopyCache cache = new CopyCache();

  /** The counters of RocksDB belong to the thread. Any open database gives access to them. */
  private final RocksDB counters;
  private long nowMillis = Scratch.NOW.wallMillis();
  private long records;

  /** All data stays in the memtables, and nothing is compacted. So each run counts the same. */
  Bench(Path directory) throws RocksDBException {
    database = Database.open(new EngineConfig(directory, 1, 8 * MEGABYTE, 1_024 * MEGABYTE, 16 * MEGABYTE,
        WriteSync.EVERYSEC, 10_000, 1 << 30, 5_000, 0), Scratch.host(Scratch.BOOT, 1));
    database.onFormat(Format.CURRENT);
    database.reclaiming().close();
    assertThatExceptionOfType(RejectedExecutionException.class).as("the only attempt to compact")
        .isThrownBy(() -> database.reclaiming().onWaste(new byte[0], new byte[0]));
    store = Scratch.store(database, 1);
    counters = RocksDB.open(directory.resolve("counters").toString());
  }

  /** A script that calls commands with equally many words. */
  static Program.Work loop(List<List<Bytes>> commands) {
    return new Program.Call("loop", "", false, List.of(), Stream
        .concat(Stream.of(Bytes.of("" + commands.getFirst().size())), commands.stream().flatMap(List::stream))
        .toList());
  }

  void pass(long millis) {
    nowMillis += millis;
  }

  Cost cost(Program.Work work, Way way) {
    var tables = database.enter();
    database.leave();
    long before = tables.sequence();
    counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
    var counted = counters.getPerfContext();
    counted.reset();
    records = 0;
    run(work, way);
    counters.setPerfLevel(PerfLevel.DISABLE);
    return new Cost(records, counted.getFromMemtableCount() + counted.getSeekOnMemtableCount()
        + counted.getNextOnMemtableCount() + counted.getPrevOnMemtableCount() + tables.sequence() - before);
  }

  void run(Program.Work work, Way way) {
    var request = new ProgramRequest(0, 1, EventClasses.NONE, List.of(Program.of(0, work)));
    var job = new Round.Job<>("job", new Work.Program(request.encoded()), List.of(), Key.of(Bytes.of("first")), false,
        Long.MAX_VALUE, new Fetched(), false, 0);
    var group = round(job, way);
    while (!group.needs().isEmpty()) {
      var needs = Need.together(group.needs());
      int aboveBytes = Need.threshold(needs, job.fetched().bytes());
      needs.forEach(need -> fetch((Need.Look) need, aboveBytes, job.fetched()));
      group = round(job, way);
    }
    assertThat(group.counts()).as("whether the run counts").isTrue();
    var reply = ProgramResult.decode(group.jobs().getFirst().reply()).getFirst().reply().text();
    assertThat(reply).doesNotStartWith("-").doesNotContain("\r\n-ERR");
    for (var key : group.keys()) {
      count(key.writes());
      if (way == Way.COMMITTED && !key.writes().isEmpty()) {
        assertThat(perform(new StoreStep.Commit(key.key(), key.writes()))).isInstanceOf(StoreAnswer.Merged.class);
      }
    }
  }

  private Round.Group<String> round(Round.Job<String> job, Way way) {
    var round = new Round<>(List.of(job), new Round.Setting(nowMillis, 0, 0, key -> way != Way.FETCHING), cache);
    round.run((program, keys, now, most) -> RUNNER.run(program, keys, now, most, host()), this::look, cold -> false,
        () -> false);
    return round.groups().getFirst();
  }

  private void fetch(Need.Look look, int aboveBytes, Fetched into) {
    var seen = look(new StoreStep.Look(look.key(), look.selected(), look.isOfValues() ? Outlines.WHOLE : aboveBytes));
    into.onSeen(look, seen);
    Need.Look.after(look.selected(), seen).filter(any -> look.pagesAhead() > 0)
        .ifPresent(next -> fetch(new Need.Look(look.key(), next, look.pagesAhead() - 1), aboveBytes, into));
  }

  private StoreAnswer.Seen look(StoreStep.Look look) {
    var seen = (StoreAnswer.Seen) perform(look);
    records++;
    count(seen.record());
    seen.survey().listed().forEach(element -> records += 1 + element.record().heldBytes() / BYTES_OF_A_RECORD);
    return seen;
  }

  private void count(StoredRecord record) {
    records += record.elements().size() + record.heldBytes() / BYTES_OF_A_RECORD;
  }

  /** A store that counts elements asks for the step again. */
  private StoreAnswer perform(StoreStep step) {
    var answer = Scratch.one(store, step).content();
    while (answer instanceof StoreAnswer.Failed failed
        && (failed.cause() == StoreAnswer.Cause.COUNTING || failed.cause() == StoreAnswer.Cause.BUSY)) {
      answer = Scratch.one(store, step).content();
    }
    return answer;
  }

  /** Its time stands still. */
  private static ProgramHost host() {
    return (ProgramHost) Proxy.newProxyInstance(ProgramHost.class.getClassLoader(), new Class<?>[] {ProgramHost.class},
        (proxy, method, arguments) -> switch (method.getName()) {
          case "script" -> Optional.of(LOOP);
          case "isKilled" -> false;
          case "segmentation" -> Segmentation.USUAL;
          case "onFault" -> throw new AssertionError(arguments[0]);
          default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : 0L;
        });
  }

  @Override
  public void close() {
    counters.close();
    store.close();
    database.close();
  }
}
