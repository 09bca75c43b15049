package dev.torc.compat.ordered;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The tests of Redis 7.0 pass on three nodes, except for those in redis-suite/differences.txt. {@code -Dredis.units=}
 * is a regular expression for the files of tests.
 */
@Tag("system")
class RedisSuiteTest {
  private static final Path SUITE = Path.of("redis-suite").toAbsolutePath();
  private static final String MOVED_ELEMENTS = "ZSET skiplist order consistency when elements are moved";
  private static final String UNITS = System.getProperty("redis.units", ".*");
  private static final Duration SLOW_LIMIT = Duration.ofMinutes(25);
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    Program.assumeInstalled("tclsh", "tcl");
    Requirement.check(Files.exists(SUITE.resolve("source/tests/test_helper.tcl")),
        "no tests of Redis; fetch them (Debian: compat-tests/redis-suite/fetch)");
    cluster = Cluster.start("redis-suite", 3, "request.timeout=20s");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  static Stream<String> units() {
    return Stream.of("type/incr", "type/stream-cgroups", "multi", "scripting", "pubsub")
        .filter(unit -> unit.matches(UNITS));
  }

  @ParameterizedTest
  @MethodSource("units")
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theTestsOfRedisPass(String unit) throws IOException {
    pass(unit, cluster);
  }

  static Stream<String> largeUnits() {
    return Stream.of("type/string", "type/hash", "type/set", "type/zset", "type/list", "type/list-3", "type/stream",
        "hyperloglog", "geo", "scan", "functions").filter(unit -> unit.matches(UNITS));
  }

  @ParameterizedTest
  @MethodSource("largeUnits")
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  @Tag("long")
  void theTestsOfLargeFilesPass(String unit) throws IOException {
    pass(unit, cluster, "--skiptest", MOVED_ELEMENTS);
  }

  /**
   * The files with tests that send thousands of commands one by one. The short size has one of them, which
   * {@code -Dredis.seed} chooses.
   */
  static Stream<String> slowUnits() {
    var units = List.of("scripting", "type/string", "type/hash", "type/set", "type/zset", "type/list", "type/list-2",
        "type/list-3", "type/stream", "hyperloglog", "geo", "scan");
    return TestSize.IS_FULL || System.getProperty("redis.units") != null
        ? units.stream().filter(unit -> unit.matches(UNITS))
        : Stream.of(units.get(Integer.getInteger("redis.seed", 0) % units.size()));
  }

  @ParameterizedTest
  @MethodSource("slowUnits")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @Tag("long")
  void theSlowTestsOfRedisPass(String unit) throws IOException {
    var line = line(unit, cluster, "--skiptest", MOVED_ELEMENTS, "--timeout", Long.toString(SLOW_LIMIT.toSeconds()));
    assertPassed(unit, cluster, Program.run(List.of(line), Map.of("LONG", "yes"), new byte[0], SLOW_LIMIT));
  }

  /** It sends 10,000 commands one by one, and takes longer than all other tests of its file together. */
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  @Tag("long")
  void theTestOfMovedElementsPasses() throws IOException {
    pass("type/zset", cluster, "--only", MOVED_ELEMENTS);
  }

  /**
   * They expect exactly their own invalidations. On a busy machine, a node with peers may also invalidate everything.
   */
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theTestsOfTrackingPass() throws IOException {
    try (var fresh = Cluster.start("redis-suite-tracking", 1, "request.timeout=20s")) {
      pass("tracking", fresh);
    }
  }

  private static void pass(String unit, Cluster cluster, String... options) throws IOException {
    assertPassed(unit, cluster, Program.run(line(unit, cluster, options)));
  }

  private static String[] line(String unit, Cluster cluster, String... options) {
    var line = Stream.of(SUITE.resolve("run").toString(), Integer.toString(cluster.port(0)), "unit/" + unit);
    return Stream.concat(line, Stream.of(options)).toArray(String[]::new);
  }

  private static void assertPassed(String unit, Cluster cluster, Program run) throws IOException {
    Files.writeString(cluster.data().resolve(unit.replace('/', '-') + ".log"), run.text(), CREATE, APPEND);
    var lines = run.lines();
    System.out.printf("%s: %d passed, %d left out, %d test the insides of Redis%n", unit, count(lines, "[ok"),
        count(lines, "[skip"), count(lines, "[ignore"));
    assertThat(run.exit()).as(String.join("\n", lines.stream().filter(it -> !it.matches("\\[(ok|skip|ignore).*"))
        .toList())).isZero();
    assertThat(count(lines, "[ok")).isPositive();
  }

  private static long count(List<String> lines, String prefix) {
    return lines.stream().filter(line -> line.startsWith(prefix)).count();
  }
}
