package dev.torc.verticles.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.torc.cluster.environment.TestSize;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.verticles.OneNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No work for a command is quadratic in its arguments. Each row of the table that repeats arguments runs with few and
 * with five times as many. The test compares what the node's threads allocate, and their CPU time, but no real time. A
 * measure begins and ends on a node that has merged its batches, and has dropped the elements of deleted keys.
 * {@code -Darguments.only} is a regular expression for the beginning of a form.
 */
// .ci/long also runs: #theCostOfACommandGrowsLikeItsArguments tests.full=true
@Tag("system")
class ArgumentCostTest {
  private static final int FEW = TestSize.of(2_400, 20_000);
  private static final int TIMES = 5;
  /** Linear work grows fivefold, and quadratic work 25-fold. A long request also runs a second time. */
  private static final int MAX_GROWTH = 13;
  /** What the background tasks of the node may add. */
  private static final Cost NOISE = new Cost(100_000_000, 250_000_000, 32 << 20);
  private static final Pattern REPEATED = Pattern.compile("\\{([^}]*)}");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static OneNode node;
  private static int runs;

  private record Cost(long loopNanos, long nanos, long allocatedBytes) {
    private static final Cost NONE = new Cost(0, 0, 0);

    /** By the ids of the threads. */
    static Map<Long, Cost> ofThreads() {
      node.awaitMergesAndSweeps();
      var costs = new HashMap<Long, Cost>();
      for (var thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
        if (thread != null && thread.getThreadName().matches("(torc|vert\\.x)-.*")) {
          long nanos = THREADS.getThreadCpuTime(thread.getThreadId());
          costs.put(thread.getThreadId(), new Cost(thread.getThreadName().contains("eventloop") ? nanos : 0, nanos,
              THREADS.getThreadAllocatedBytes(thread.getThreadId())));
        }
      }
      costs.values().removeIf(ended -> ended.nanos < 0 || ended.allocatedBytes < 0);
      return costs;
    }

    /** An idle thread may end meanwhile. Its earlier work is not subtracted. */
    static Cost since(Map<Long, Cost> before) {
      return ofThreads().entrySet().stream().map(it -> it.getValue().plus(-1, before.getOrDefault(it.getKey(), NONE)))
          .reduce(NONE, (sum, next) -> sum.plus(1, next));
    }

    Cost plus(int times, Cost other) {
      return new Cost(loopNanos + times * other.loopNanos, nanos + times * other.nanos,
          allocatedBytes + times * other.allocatedBytes);
    }
  }

  @BeforeAll
  static void start(@TempDir Path data) {
    node = OneNode.start(data, Map.of("request.timeout", "1 minute", "engine.memtable", "64 MiB", "client.input-limit",
        "1 GiB", "client.reply-limit", "256 MiB"));
    try (var client = node.connect()) {
      client.ask("FUNCTION LOAD #!lua\tname=cost\nredis.register_function{function_name='first',"
          + "callback=function(keys)return(#keys)end,flags={'no-writes'}}");
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static List<String> allForms() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/many-arguments.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
  }

  static Stream<String> forms() throws IOException {
    var only = Pattern.compile(System.getProperty("arguments.only", ""));
    return allForms().stream().filter(form -> only.matcher(form).lookingAt());
  }

  @Test
  void eachRowThatRepeatsArgumentsHasAForm() throws IOException {
    var covered = allForms().stream().map(form -> Stream.of(form.replaceFirst("^\\?", "").split(" ")).map(Bytes::of))
        .map(words -> CommandTable.find(words.toList()).name()).toList();

    assertThat(CommandTable.withSubcommands().stream().filter(row -> row.grammar().contains("..."))
        .map(CommandSpec::name)).isSubsetOf(covered);
  }

  @ParameterizedTest
  @MethodSource("forms")
  void theCostOfACommandGrowsLikeItsArguments(String form) {
    var few = cost(form, FEW);
    var many = cost(form, TIMES * FEW);
    var allowed = NOISE.plus(MAX_GROWTH, few);

    assertThat(few.allocatedBytes).as("the threads of the node are found").isPositive();
    assertThat(many.allocatedBytes).as("bytes of %s after %s", many, few).isLessThan(allowed.allocatedBytes);
    assertThat(many.loopNanos).as("event loops of %s after %s", many, few).isLessThan(allowed.loopNanos);
    assertThat(many.nanos).as("all threads of %s after %s", many, few).isLessThan(allowed.nanos);
  }

  private static Cost cost(String form, int count) {
    runs++;
    var lines = Stream.of(form.replaceFirst("^\\?", "").split(" after ")).map(it -> expanded(it, count)).toList();
    try (var client = node.connect()) {
      lines.stream().skip(1).forEach(line -> assertThat(client.ask(line)).doesNotStartWith("-"));
      var before = Cost.ofThreads();
      client.send(lines.getFirst(), "QUIT");
      var reply = client.read();
      assertThat(reply.startsWith("-") && !form.startsWith("?")).as("%.200s", reply).isFalse();
      while (!client.read().equals("+OK")) {
        // SUBSCRIBE and its relatives confirm each name.
      }
      return Cost.since(before);
    }
  }

  private static String expanded(String form, int count) {
    return REPEATED.matcher(form).replaceAll(part -> Matcher.quoteReplacement(IntStream.rangeClosed(1, count)
        .mapToObj(i -> part.group(1).replace("#", Integer.toString(i))).collect(Collectors.joining(" "))))
        .replace("@", runs + ":").replace("COUNTED", Integer.toString(count));
  }
}
