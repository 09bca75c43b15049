package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Lane;
import dev.torc.cluster.commit.execution.Need;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Format;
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
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.database.Database;
import dev.torc.engine.store.RocksReplicaStore;
import dev.torc.engine.table.Table;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.script.Script;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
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

  private final Path directory;
  private final CopyCache cache = new CopyCache();
  /** The counters of RocksDB belong to the thread. Any open database gives access to them. */
  private final RocksDB counters;
  private Database database;
  private RocksReplicaStore store;
  private long nowMillis = Scratch.NOW.wallMillis();
  private long records;
  private long longestCallSteps;
  private String reply = "";
  private boolean hasRest;
  private long fetchMillis;

  /** Only {@link #kill} and {@link #compactWaste} write table files. So each run counts the same. */
  Bench(Path directory) throws RocksDBException {
    this.directory = directory;
    open();
    counters = RocksDB.open(directory.resolve("counters").toString());
    counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
  }

  private void open() {
    var fixed = Scratch.host(Scratch.BOOT, nowMillis);
    database = Database.open(
        new EngineConfig(directory, 1, 8 * MEGABYTE, 1_024 * MEGABYTE, 16 * MEGABYTE, WriteSync.EVERYSEC, 10_000,
            1 << 30, 5_000, 0).withMaxAbsenceMillis(Long.MAX_VALUE),
        new EngineHost(this::now, new SplittableRandom(nowMillis), fixed.boot(), fixed.onBroken()));
    database.onFormat(Format.CURRENT);
    store = Scratch.store(database, nowMillis);
  }

  /** Stops as after {@code kill -9}, and starts again. */
  void kill() {
    store.close();
    database.close();
    open();
  }

  /** A node does this once a second. */
  void compactWaste() {
    database.reclaiming().compactWaste();
  }

  Database database() {
    return database;
  }

  long rows(Table table) throws RocksDBException {
    long rows = 0;
    try (var entries = database.enter().iterate(table)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        rows++;
      }
    } finally {
      database.leave();
    }
    return rows;
  }

  Moment now() {
    return new Moment(nowMillis - Scratch.NOW.wallMillis(), nowMillis);
  }

  /** Of the last program. */
  String reply() {
    return reply;
  }

  /** Whether the last program has done only a part. */
  boolean hasRest() {
    return hasRest;
  }

  /** So much time passes before each run that follows a fetch. */
  void delayFetches(long millis) {
    fetchMillis = millis;
  }

  /** The steps of the longest call into the store during the last {@link #cost}. Other keys wait for such a call. */
  long longestCallSteps() {
    return longestCallSteps;
  }

  <T> T call(Function<RocksReplicaStore, T> call) {
    long before = steps();
    var result = call.apply(store);
    longestCallSteps = Math.max(longestCallSteps, steps() - before);
    return result;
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
    return cost(() -> run(work, way));
  }

  Cost cost(Runnable work) {
    long before = steps();
    records = 0;
    longestCallSteps = 0;
    work.run();
    return new Cost(records, steps() - before);
  }

  private long steps() {
    long writes = database.enter().sequence();
    database.leave();
    var counted = counters.getPerfContext();
    return writes + counted.getFromMemtableCount() + counted.getSeekOnMemtableCount()
        + counted.getInternalKeySkippedCount() + counted.getInternalDeleteSkippedCount();
  }

  /** Whether a run on the executor's own thread ends, because the program is long. */
  boolean movesAside(Program.Work work) {
    var round = new Round<>(List.of(job(work)), new Round.Setting(nowMillis, 0, 0, key -> true), cache, Lane.SHORT);
    return !group(round).overlong().isEmpty();
  }

  private static Round.Job<String> job(Program.Work work) {
    var request = new ProgramRequest(0, 1, EventClasses.NONE, List.of(Program.of(0, work)));
    return new Round.Job<>("job", new Work.Program(request.encoded()), List.of(), Key.of(Bytes.of("first")), false,
        Long.MAX_VALUE, new Fetched(), false, 0);
  }

  void run(Program.Work work, Way way) {
    var job = job(work);
    var group = round(job, way);
    while (!group.needs().isEmpty()) {
      var needs = Need.together(group.needs());
      int aboveBytes = Need.threshold(needs, job.fetched().bytes());
      needs.forEach(need -> fetch((Need.Look) need, aboveBytes, job.fetched()));
      pass(fetchMillis);
      group = round(job, way);
    }
    assertThat(group.counts()).as("whether the run counts").isTrue();
    var result = ProgramResult.decode(group.jobs().getFirst().reply()).getFirst();
    reply = result.reply().text();
    hasRest = result.rest().isPresent();
    assertThat(reply).doesNotStartWith("-").doesNotContain("\r\n-ERR");
    for (var key : group.keys()) {
      count(key.writes());
      if (way == Way.COMMITTED && !key.writes().isEmpty()) {
        assertThat(perform(new StoreStep.Commit(key.key(), key.writes()))).isInstanceOf(StoreAnswer.Merged.class);
      }
    }
  }

  private Round.Group<String> round(Round.Job<String> job, Way way) {
    return group(new Round<>(List.of(job), new Round.Setting(nowMillis, 0, 0, key -> way != Way.FETCHING), cache));
  }

  private Round.Group<String> group(Round<String> round) {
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
  StoreAnswer perform(StoreStep step) {
    var answer = performAll(List.of(step)).getFirst().content();
    while (answer instanceof StoreAnswer.Failed failed
        && (failed.cause() == StoreAnswer.Cause.COUNTING || failed.cause() == StoreAnswer.Cause.BUSY)) {
      answer = performAll(List.of(step)).getFirst().content();
    }
    return answer;
  }

  List<StoreAnswer> performAll(List<StoreStep> steps) {
    return call(open -> open.perform(steps, now()));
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
    counters.setPerfLevel(PerfLevel.DISABLE);
    counters.close();
    store.close();
    database.close();
  }
}
