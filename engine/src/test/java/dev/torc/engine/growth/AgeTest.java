package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.environment.TestSize;
import dev.torc.engine.table.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * Costs follow the live data, and not the history. One store gets its {@link Keys} directly, and another one also has a
 * long {@link History}. Each command and each background task runs on both, before and after reaping. RocksDB counts
 * the steps. The property {@code age.seed} draws another history.
 */
@Tag("system")
class AgeTest {
  private static final long SEED = Long.getLong("age.seed", 1);
  private static final int LIVE = 600;
  private static final int GONE = TestSize.of(12_000, 30_000);
  private static final int MULTIPLE = 3;
  /** A page by place of a sorted set may read the index of all live members. */
  private static final int FEW_STEPS = LIVE;
  /** What one call into the store may pass beyond the live data. */
  private static final int MAX_CALL_STEPS = 20_000;
  /** Deleted entries may cost so many steps before they are compacted. */
  private static final int MAX_WASTED_STEPS = 400_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final List<String> FORMS = Keys.lines(Bounds.CONSTANT + Bounds.LOGARITHMIC + Bounds.LINEAR)
      .map(form -> form.replace("!", "")).toList();
  /** Their replies have times, versions, cursors or random elements. */
  private static final Pattern VARYING = Pattern.compile("^X|TTL|TIME|RAND|SPOP|SCAN|MEMORY|WATCH|KV");

  private record Store(Bench bench, Keys keys, Tasks tasks) {
    /** @param extraSteps allowed in the old store */
    private record Work(Runnable run, long extraSteps) {}

    private Map<String, Work> work() {
      var all = new TreeMap<String, Work>();
      long tombstones = tasks.tombstones().size();
      FORMS.forEach(form -> all.put(form, new Work(() -> keys.cost(form, Bench.Way.LOCAL), 0)));
      tasks.overQueues().forEach((name, task) -> all.put(name, new Work(task, Math.min(Slot.COUNT, tombstones))));
      tasks.overAllRecords().forEach((name, task) -> all.put(name, new Work(task, MULTIPLE * tombstones)));
      all.put("jobs", new Work(this::passJobs, 0));
      return all;
    }

    /** The queue is emptied at once, and then by single jobs. */
    private void passJobs() {
      Keys.fill(bench, "RPUSH q #", 0, 100);
      keys.commit(Stream.of("LPOP q 100"));
      for (int job = 0; job < 20; job++) {
        bench.pass(1);
        keys.commit(Stream.of("RPUSH q job"));
        keys.commit(Stream.of("LPOP q"));
      }
      tasks.sweep();
    }

    private void rest() {
      for (int turn = 0; turn < 4; turn++) {
        bench.pass(HOUR_MILLIS / 4);
        tasks.sweep();
      }
      tasks.read();
    }
  }

  private final List<String> broken = new ArrayList<>();

  @Test
  void anOldStoreCostsWhatANewOneDoes(@TempDir Path directory) throws RocksDBException {
    try (var first = new Bench(directory.resolve("new")); var second = new Bench(directory.resolve("old"))) {
      var young = new Store(first, new Keys(first, LIVE, 0), new Tasks(first));
      var history = new History(second, SEED, GONE);
      history.beforeLiveData();
      var old = new Store(second, new Keys(second, LIVE, 0), new Tasks(second));
      history.besideLiveData();

      compare("before reaping", young, old);
      young.tasks.reap();
      old.tasks.reap();
      compare("after reaping", young, old);
      young.tasks.reap();
      old.tasks.reap();
      for (var table : List.of(Table.RECORDS, Table.EXPIRY, Table.LEFTOVERS, Table.ORDER, Table.SUMMARIES)) {
        check("the rows of " + table, second.rows(table), first.rows(table) + 16);
      }
    }
    assertThat(String.join("\n", broken)).as("-Dage.seed=" + SEED).isEmpty();
  }

  /** The clock stands still, so all entries have the same slot and millisecond. */
  @Test
  void theSearchForOldTombstonesSkipsYoungOnesThatAreGone(@TempDir Path directory) throws RocksDBException {
    try (var bench = new Bench(directory)) {
      Stream.of("SET {a}# v", "DEL {a}#", "SET {a}# v").forEach(line -> Keys.fill(bench, line, 0, GONE));

      bench.cost(new Tasks(bench).overQueues().get("search for old tombstones"));

      assertThat(bench.longestCallSteps()).isLessThan(FEW_STEPS);
    }
  }

  private void compare(String when, Store young, Store old) {
    young.rest();
    old.rest();
    check(when + ", a sweep without clients", old.bench.cost(old.tasks::sweep).steps(), 0);
    var ofYoung = young.work();
    var ofOld = old.work();
    var names = new ArrayList<>(ofOld.keySet());
    Collections.shuffle(names, new Random(SEED));
    var allowed = new TreeMap<String, Long>();
    for (var name : names) {
      var cost = young.bench.cost(ofYoung.get(name).run);
      // The new store may answer from its cache.
      allowed.put(name, MULTIPLE * Math.max(cost.steps(), cost.records()) + FEW_STEPS + ofOld.get(name).extraSteps);
      old.bench.cost(ofOld.get(name).run);
      check(when + ", one call of " + name, old.bench.longestCallSteps(),
          young.bench.longestCallSteps() + MAX_CALL_STEPS);
      if (FORMS.contains(name) && !VARYING.matcher(name).find() && !old.bench.reply().equals(young.bench.reply())) {
        broken.add(when + ", the reply to " + name);
      }
    }
    names.forEach(name -> check(when + ", " + name, lastingSteps(old.bench, ofOld.get(name).run, allowed.get(name)),
        allowed.get(name)));
  }

  /** Repeats the work until it is cheap, or until it has paid for a compaction. */
  private static long lastingSteps(Bench bench, Runnable work, long allowedSteps) {
    long steps = bench.cost(work).steps();
    for (long wasted = 0; steps > allowedSteps && wasted < MAX_WASTED_STEPS; steps = bench.cost(work).steps()) {
      wasted += steps;
      bench.compactWaste();
    }
    return steps;
  }

  private void check(String what, long actual, long allowed) {
    if (actual > allowed) {
      broken.add(what + ": " + actual + ", allowed " + allowed);
    }
  }
}
