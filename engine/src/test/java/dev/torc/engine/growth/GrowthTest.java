package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.engine.growth.Bench.Cost;
import dev.torc.engine.growth.Bench.Way;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * How the cost of each command on keys grows. Each form of {@link Bounds} runs on small keys, on large ones, and on
 * small ones that have seen many removals. It runs at a replica, at an executor that is none, and in the loop of a
 * script. The test counts work and no time. The first run of a form does not count, because it may read an index.
 */
@Tag("long")
class GrowthTest {
  private static final int SMALL = TestSize.of(600, 2_400);
  private static final int TIMES = 8;
  private static final int TURNS = TestSize.of(10, 60);

  /** What two runs may differ by without growing. A position may be anywhere between two that the store knows. */
  private static final int FEW_RECORDS = 16;
  private static final int FEW_STEPS = 256;

  /** The largest short answer is the sample of MEMORY USAGE. */
  private static final int MAX_RECORDS = 160;

  private static final List<String> CONSTANT = lines(Bounds.CONSTANT);
  private static final List<String> LOGARITHMIC = lines(Bounds.LOGARITHMIC);
  private static final List<String> LINEAR = lines(Bounds.LINEAR);
  private static final List<String> ABOVE_REDIS = lines(String.join("\n", Bounds.ABOVE_REDIS.values()));
  private static final List<String> SHORT = both(LOGARITHMIC, CONSTANT);
  private static final List<String> LONG = both(LINEAR, ABOVE_REDIS);

  /** @param loop of a script; the same as alone if scripts cannot call the command */
  private record Costs(Cost alone, Cost fetching, Cost loop) {}

  private static Map<String, Costs> small;
  private static Map<String, Costs> large;
  private static Map<String, Costs> used;

  @BeforeAll
  static void measure(@TempDir Path directory) throws RocksDBException {
    small = measure(directory.resolve("small"), SMALL, 0, both(LONG, SHORT));
    large = measure(directory.resolve("large"), TIMES * SMALL, 0, both(LONG, SHORT));
    used = measure(directory.resolve("used"), SMALL, 2 * SMALL, SHORT);
  }

  private static Map<String, Costs> measure(Path directory, int size, int gone, List<String> forms)
      throws RocksDBException {
    try (var bench = new Bench(directory)) {
      var keys = new Keys(bench, size, gone);
      var costs = new LinkedHashMap<String, Costs>();
      for (var form : forms) {
        try {
          costs.put(form, LONG.contains(form) ? costsOfLong(keys, form, size == SMALL) : costsOfShort(keys, form));
        } catch (AssertionError failed) {
          throw new AssertionError(form + " in " + directory.getFileName() + ": " + failed.getMessage(), failed);
        }
      }
      return costs;
    }
  }

  /** A key can be renamed only once. */
  private static Costs costsOfLong(Keys keys, String form, boolean loops) {
    var alone = keys.cost(command(form), Way.LOCAL);
    return new Costs(alone, alone, loops && !form.contains("RENAME") ? keys.costOfLoop(command(form), 3) : alone);
  }

  /** What the store knows of positions must outlast writes. */
  private static Costs costsOfShort(Keys keys, String form) {
    var line = command(form);
    keys.cost(line, Way.FETCHING);
    keys.cost(line, Way.LOCAL);
    if (LOGARITHMIC.contains(form)) {
      keys.costOfLoop(line, TURNS);
      keys.commit(Keys.lines("ZADD z 500001.5 new; ZADD lex 0 ~500001x; SADD s new; HSET h new v; LPUSH l new"));
      keys.commit(Keys.lines("ZREM z new; ZREM lex ~500001x; SREM s new; HDEL h new; LPOP l"));
    }
    var fetching = keys.cost(line, Way.FETCHING);
    var loop = loops(form) ? keys.costOfLoop(line, TURNS) : null;
    var alone = keys.cost(line, form.startsWith("!") ? Way.LOCAL : Way.COMMITTED);
    return new Costs(alone, fetching, loop == null ? alone : loop);
  }

  private static boolean loops(String form) {
    return !row(form).flags().contains("noscript") && !form.contains("RENAME");
  }

  private static List<String> lines(String all) {
    return Keys.lines(all).toList();
  }

  private static List<String> both(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static String command(String form) {
    return form.replace("!", "");
  }

  private static CommandSpec row(String form) {
    return CommandTable.find(Keys.words(command(form)));
  }

  @Test
  void eachCommandOnKeysHasABound() {
    var named = both(SHORT, LONG).stream().map(form -> row(form).name()).toList();
    assertThat(CommandTable.withSubcommands().stream().filter(it -> !it.keySpecs().isEmpty()).map(CommandSpec::name)
        .filter(name -> !named.contains(name))).containsExactlyInAnyOrderElementsOf(Bounds.WITHOUT_BOUND);
  }

  @Test
  void aShortAnswerCostsTheSameInALargerKey() {
    assertHolds(SHORT, small, large, Costs::alone, (few, many) -> isSame(few, many) && many.records() <= MAX_RECORDS);
  }

  @Test
  void thatHoldsAtAnExecutorThatIsNoReplica() {
    assertHolds(SHORT, small, large, Costs::fetching, GrowthTest::isSame);
  }

  @Test
  void thatHoldsInALoop() {
    assertHolds(SHORT, small, large, Costs::loop, (few, many) -> isWithin(few, many, 2));
  }

  @Test
  void aLoopCostsNoMoreThanItsCommands() {
    assertThat(SHORT.stream().filter(
        form -> small.get(form).loop().records() > TURNS * (small.get(form).alone().records() + FEW_RECORDS)))
        .isEmpty();
    assertThat(LONG.stream().filter(form -> !isWithin(small.get(form).alone(), small.get(form).loop(), 4))).isEmpty();
  }

  @Test
  void removalsLeaveNoCostBehind() {
    var excepted = lines(String.join("\n", Bounds.AFTER_REMOVALS.values()));
    assertHolds(SHORT.stream().filter(form -> !excepted.contains(form)).toList(), small, used, Costs::alone,
        GrowthTest::isSame);
    assertHolds(excepted, small, used, Costs::alone,
        (fresh, worn) -> !isSame(fresh, worn) && worn.records() <= fresh.records() + FEW_RECORDS);
  }

  @Test
  void aCostThatGrowsIsLinear() {
    // A small key may be read from the cache, without a step.
    assertHolds(LONG, small, large, Costs::alone, (few, many) -> !isSame(few, many)
        && isWithin(new Cost(few.records(), Math.max(few.records(), few.steps())), many, 1.5 * TIMES));
  }

  @Test
  void theManualListsEachException() throws IOException {
    var expected = new TreeMap<String, String>();
    Stream.of(Bounds.ABOVE_REDIS, Bounds.AFTER_REMOVALS).forEach(exceptions -> exceptions.forEach(
        (reason, forms) -> expected.put(reason, Keys.lines(forms).map(form -> row(form).name()).distinct()
            .map(name -> "`" + name.toUpperCase(Locale.ROOT).replace('|', ' ') + "`")
            .collect(Collectors.joining(", ")))));
    var listed = new TreeMap<String, String>();
    Files.readAllLines(Path.of("..", "docs", "programs", "collections.md")).stream()
        .dropWhile(line -> !line.equals("## Which commands cost more than in Redis?"))
        .dropWhile(line -> !line.startsWith("|---")).skip(1).takeWhile(line -> line.startsWith("|"))
        .map(line -> line.split("\\|", -1))
        .forEach(cells -> listed.put(cells[2].strip(), cells[1].replace("and the like", "").strip()));
    assertThat(listed).isEqualTo(expected);
  }

  private static boolean isSame(Cost base, Cost other) {
    return isWithin(base, other, 1.25);
  }

  private static boolean isWithin(Cost base, Cost other, double times) {
    return other.records() <= times * base.records() + FEW_RECORDS
        && other.steps() <= times * base.steps() + FEW_STEPS;
  }

  private static void assertHolds(List<String> forms, Map<String, Costs> base, Map<String, Costs> other,
      Function<Costs, Cost> way, BiPredicate<Cost, Cost> law) {
    var broken = new ArrayList<String>();
    for (var form : forms) {
      var costs = List.of(way.apply(base.get(form)), way.apply(other.get(form)));
      if (!law.test(costs.getFirst(), costs.getLast())) {
        broken.add(form + ": " + costs);
      }
    }
    assertThat(String.join("\n", broken)).isEmpty();
  }
}
