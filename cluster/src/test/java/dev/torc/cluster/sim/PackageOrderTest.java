package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackageOrderTest {
  private static final Path TESTS = Path.of("src/test/java/dev/torc/cluster");
  /** A package imports only from packages before it. */
  private static final List<String> ORDER = List.of("check", "sim/kernel", "sim/history", "sim/cluster", "sim/fault",
      "sim/workload", "sim/oneserver", "sim/requirement", "sim", "sim/restore", "sim/mutant", "sim/scenario",
      "sim/operator");
  private static final Pattern IMPORT = Pattern.compile("import (?:static )?dev\\.torc\\.cluster\\.([a-z.]+)\\.[A-Z]");

  @Test
  void eachPackageImportsOnlyFromPackagesBeforeIt() throws IOException {
    for (var file : sources()) {
      int own = ORDER.indexOf(TESTS.relativize(file.getParent()).toString());
      assertThat(own).as("place of %s in the order", file).isNotNegative();
      var later = ORDER.subList(own + 1, ORDER.size());
      var imported = IMPORT.matcher(Files.readString(file)).results().map(it -> it.group(1).replace('.', '/'));
      assertThat(imported.filter(later::contains)).as("later packages that %s imports", file).isEmpty();
    }
  }

  private static List<Path> sources() throws IOException {
    try (var all = Files.walk(TESTS.resolve("sim")); var checks = Files.walk(TESTS.resolve("check"))) {
      return Stream.concat(all, checks).filter(file -> file.toString().endsWith(".java")).toList();
    }
  }
}
