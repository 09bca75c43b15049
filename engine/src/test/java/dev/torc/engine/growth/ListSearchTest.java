package dev.torc.engine.growth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.commands.program.Program;
import dev.torc.engine.growth.Bench.Cost;
import dev.torc.engine.growth.Bench.Way;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** After the first search of a long list, a search walks only the few spans that may have its value. */
class ListSearchTest {
  private static final int FEW_STEPS = 1_000;

  private final List<String> model = new ArrayList<>();
  private Bench bench;

  @BeforeEach
  void open(@TempDir Path directory) throws RocksDBException {
    bench = new Bench(directory);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  /** The first search takes several steps of the store. */
  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void aLaterSearchFromEitherEndPassesFewItems(int firstRank) {
    push(IntStream.range(0, 14_000).mapToObj(ListSearchTest::job).toList());
    run("LPOS l none RANK " + firstRank, Way.LOCAL);
    run("LINDEX l 7000", Way.LOCAL);
    run("LINDEX l -5000", Way.LOCAL);
    for (var form : List.of("LPOS l " + job(6_000) + "=:6000", "LPOS l " + job(6_001) + " RANK -1=:6001",
        "LREM l 1 " + job(13_000) + "=:1", "LREM l -1 " + job(500) + "=:1", "LREM l 0 " + job(7_001) + "=:1",
        "LINSERT l BEFORE " + job(9_000) + " new=:13998", "LREM l 0 new=:1", "LREM l 0 none=:0")) {
      for (var way : List.of(Way.FETCHING, Way.COMMITTED)) {
        assertThat(run(form.split("=", -1)[0], way).steps()).as(form).isLessThan(FEW_STEPS);
        assertThat(bench.reply().strip()).as(form).isEqualTo(form.split("=", -1)[1]);
      }
    }
  }

  @Test
  void aSearchFindsWhatWritesHaveLeft() {
    var random = new SplittableRandom(1);
    push(IntStream.range(0, 1_500).mapToObj(ListSearchTest::job).toList());
    for (int turn = 0; turn < 400; turn++) {
      var value = job(random.nextInt(2_000));
      write(value, random);
      for (var sought : List.of(value, model.get(random.nextInt(model.size())))) {
        var found = IntStream.range(0, model.size()).filter(i -> model.get(i).equals(sought)).mapToObj(i -> ":" + i)
            .toList();
        boolean isReversed = random.nextBoolean();
        run("LPOS l " + sought + " COUNT 0 RANK " + (isReversed ? -1 : 1), Way.LOCAL);
        assertThat(bench.reply().lines().skip(1).toList()).isEqualTo(isReversed ? found.reversed() : found);
      }
    }
    assertThat(run("LPOS l none", Way.LOCAL).steps()).isLessThan(model.size());
  }

  private void write(String value, SplittableRandom random) {
    int index = random.nextInt(model.size());
    var other = model.get(index);
    switch (random.nextInt(6)) {
      case 0 -> {
        run("LSET l " + index + " " + value, Way.COMMITTED);
        model.set(index, value);
      }
      case 1 -> {
        run("LINSERT l BEFORE " + other + " " + value, Way.COMMITTED);
        model.add(model.indexOf(other), value);
      }
      case 2 -> {
        run("LREM l -1 " + other, Way.COMMITTED);
        model.remove(model.lastIndexOf(other));
      }
      case 3 -> {
        run("LPUSH l " + value, Way.COMMITTED);
        model.addFirst(value);
      }
      case 4 -> {
        int count = random.nextInt(1, 20);
        run("LPOP l " + count, Way.COMMITTED);
        model.subList(0, count).clear();
      }
      default -> push(random.ints(random.nextInt(1, 30), 0, 2_000).mapToObj(ListSearchTest::job).toList());
    }
  }

  /** The index has the short values, and the hashes of the long ones. */
  private static String job(int number) {
    return "j".repeat(number % 2 * 100) + number;
  }

  private void push(List<String> values) {
    run("RPUSH l " + String.join(" ", values), Way.COMMITTED);
    model.addAll(values);
  }

  private Cost run(String line, Way way) {
    return bench.cost(new Program.Words(Keys.words(line)), way);
  }
}
