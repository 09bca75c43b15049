package dev.torc.engine.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The cases of {@link DiskFaultTest} find each mutant. As a class of its own, it runs beside that test. */
@Tag("system")
class DiskMutantTest extends DiskFaultsLauncher {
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

  // .ci/long also runs: tests.full=true
  /** The first four are one for each rule. {@code -Ddisk.mutants} is a pattern for their names. */
  static Stream<DiskMutant> mutants() {
    return Stream.of(DiskMutant.values()).filter(it -> it.name().matches(System.getProperty("disk.mutants", ".*")))
        .limit(TestSize.of(4, Integer.MAX_VALUE));
  }
}
