package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.environment.TestSize;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops the real engine at each file operation, tears its unsynced tails, and harms each of its files in each way.
 * Afterwards each acknowledged key has its value or an error, and no deleted key is back. With three replicas each key
 * has its value, without an operator. {@link DiskFaults} generates the cases, in a process with a preloaded library.
 *
 * <p>
 * The short size runs a sample of each group of cases. {@code -Ddisk.seed} chooses other places of damage, and
 * {@code -Ddisk.groups} is a pattern for the names of the groups.
 */
@Tag("system")
class DiskFaultTest {
  private static final String CLASS_PATH = System.getProperty("surefire.test.class.path",
      System.getProperty("java.class.path"));
  private static final String FAILED = "FAILED ";
  private static final Pattern RAN = Pattern.compile("ran (\\d+) of (\\d+) cases: .*");

  @TempDir
  private static Path library;

  @TempDir
  private Path directory;

  @BeforeAll
  static void compileTheDisk() throws Exception {
    Requirement.check(Stream.of(System.getenv("PATH").split(":")).anyMatch(it -> Files.exists(Path.of(it, "gcc"))),
        "no gcc; install it (Debian: apt install gcc libc6-dev)");
    var gcc = new ProcessBuilder("gcc", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", "-o",
        library.resolve("filestops.so").toString(), "src/test/resources/native/filestops.c").redirectErrorStream(true)
        .start();
    var text = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(gcc.waitFor()).as(text).isZero();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void noFaultOfADiskLosesAnAcknowledgedKeyInSilence() throws Exception {
    var processes = new ArrayList<Process>();
    try {
      // One process keeps only one core busy.
      for (int replicas : List.of(1, 3)) {
        processes.add(start(CLASS_PATH, TestSize.of(2, Integer.MAX_VALUE), Long.getLong("disk.seed", 1),
            System.getProperty("disk.groups", "."), replicas));
      }
      var groups = new ArrayList<Matcher>();
      for (var process : processes) {
        var lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).noneMatch(line -> line.startsWith(FAILED));
        assertThat(process.waitFor()).as(String.join("\n", lines)).isZero();
        lines.stream().map(RAN::matcher).filter(Matcher::matches).forEach(groups::add);
      }
      assertThat(groups).isNotEmpty();
      System.out.printf("disk faults: %d of %d cases in %d groups%n", sum(groups, 1), sum(groups, 2), groups.size());
    } finally {
      processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
  }

  @ParameterizedTest
  @MethodSource("mutants")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void theCasesFindTheMutant(DiskMutant mutant) throws Exception {
    var classes = Files.createDirectory(directory.resolve("mutant"));
    mutant.compile(classes, CLASS_PATH);
    var process = start(classes + File.pathSeparator + CLASS_PATH, Integer.MAX_VALUE, 1, mutant.groups(),
        mutant.groups().endsWith("with 1") ? 1 : 3);
    try (var output = process.inputReader(StandardCharsets.UTF_8)) {
      var found = output.lines().filter(line -> line.startsWith(FAILED) && line.contains("Assertion")).findFirst();
      System.out.println(mutant + ": " + found.orElse("not found"));
      assertThat(found).isPresent();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** The first four are one for each rule. {@code -Ddisk.mutants} is a pattern for their names. */
  static Stream<DiskMutant> mutants() {
    return Stream.of(DiskMutant.values()).filter(it -> it.name().matches(System.getProperty("disk.mutants", ".*")))
        .limit(TestSize.of(4, Integer.MAX_VALUE));
  }

  private Process start(String classPath, int perGroup, long seed, String groups, int replicas) throws IOException {
    var java = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED", "-Xmx512m", "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=" + TestSize.of(1, 4), "-cp", classPath,
        DiskFaults.class.getName(), Integer.toString(perGroup), Long.toString(seed), groups,
        Integer.toString(replicas));
    java.environment().put("LD_PRELOAD", library.resolve("filestops.so").toString());
    java.environment().put("DISK_ROOT",
        Files.createDirectory(directory.resolve("r" + replicas)).toRealPath().toString());
    return java.redirectErrorStream(true).start();
  }

  private static int sum(List<Matcher> groups, int figure) {
    return groups.stream().mapToInt(group -> Integer.parseInt(group.group(figure))).sum();
  }
}
