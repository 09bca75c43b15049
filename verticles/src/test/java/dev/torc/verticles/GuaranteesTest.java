package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each change must pass the tests of the guarantees, so {@code .ci/run} runs them. A name is a class, or
 * {@code Class#method}, where the method may end with a star. The classes are in all modules, so their source is read.
 */
class GuaranteesTest {
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();
  private static final Pattern NAME = Pattern.compile("`(\\w+Test(?:#\\w+\\*?)?)`");
  /** The annotations of a method, and its name. */
  private static final Pattern METHOD = Pattern.compile("(?m)((?:^  @.*\\n(?:^      .*\\n)*)+)  void (\\w+)\\(");
  private static final Pattern IS_TEST = Pattern.compile("@(Parameterized|Repeated)?Test\\b");
  private static final Pattern LEFT_OUT = Pattern
      .compile("@Tag\\((?!\"(system|quiet|alone)\"\\))|@Disabled|@Enabled");

  /** The upgrade with its way back, a restore, users, TLS, and the mutants of the engine. */
  private static final List<String> ALSO = List.of("RollingUpgradeTest", "MixedFormatsTest", "FormatFourDataTest",
      "BackupTest#itFoundsAClusterOfAnySize", "UsersTest", "EncryptionTest#theClientsOfJavaUseTlsOnEveryNode",
      "EncryptionTest#aNodeWithoutACertificateOfTheClusterCannotJoin", "DiskMutantTest");

  @Test
  void everyGuaranteeNamesItsTest() {
    var rows = page().lines().dropWhile(line -> !line.equals("## On a healthy cluster"))
        .filter(line -> line.startsWith("| ") && !line.endsWith("| test |"));
    assertThat(rows).isNotEmpty().allMatch(row -> row.matches(".*" + NAME + " \\|"));
  }

  static Stream<String> names() {
    return Stream.concat(NAME.matcher(page()).results().map(name -> name.group(1)), ALSO.stream()).distinct();
  }

  @ParameterizedTest
  @MethodSource("names")
  void itRunsForEachChange(String name) throws IOException {
    var parts = name.split("#");
    assertThat(sources(parts[0])).as("classes with the name " + parts[0]).isNotEmpty()
        .allSatisfy(file -> assertThat(runs(contentOf(file.toFile()), parts.length > 1 ? parts[1] : "*"))
            .withFailMessage("%s is missing in %s, or .ci/run leaves a part of it out", name, file).isTrue());
  }

  @Test
  void theScriptLeavesOutOnlyTheTagLong() {
    assertThat(contentOf(HOME.resolve(".ci/run").toFile())).contains("mvn -B verify", "-Psystem -Dgroups=system")
        .doesNotContain("-Dtest=", "excluded");
    assertThat(contentOf(HOME.resolve("pom.xml").toFile()).split("<id>system</id>")[1].split("</profile>")[0])
        .contains("<tests.excluded>long</tests.excluded>");
  }

  @ParameterizedTest
  @CsvSource({"system, alone, *, true", "long, alone, *, false", "long, alone, first, false", "system, long, *, false",
      "system, long, first, true", "system, long, sec*, false", "system, alone, sec*, true",
      "system, alone, third, false", "system, alone, helper, false"})
  void aTestThatIsMissingOrLongIsFound(String ofClass, String ofSecond, String method, boolean runs) {
    var source = String.join("\n", "@Tag(\"" + ofClass + "\")", "class SampleTest {", "  @Test", "  void first() {}",
        "  @Tag(\"" + ofSecond + "\")", "  @Test", "  void second() {}", "  @BeforeEach", "  void helper() {}", "}");
    assertThat(runs(source, method)).isEqualTo(runs);
  }

  /** Whether the class has such tests, and all of them run. */
  private static boolean runs(String source, String method) {
    var tests = METHOD.matcher(source).results()
        .filter(it -> it.group(2).matches(method.replace("*", ".*")) && IS_TEST.matcher(it.group(1)).find())
        .map(it -> it.group(1)).toList();
    var concerned = method.equals("*") ? source : source.split("(?m)^(\\w+ )*class ")[0] + tests;
    return !tests.isEmpty() && !LEFT_OUT.matcher(concerned).find();
  }

  private static List<Path> sources(String name) throws IOException {
    var found = new ArrayList<Path>();
    try (var modules = Files.walk(HOME, 2)) {
      for (var tests : modules.map(module -> module.resolve("src/test/java")).filter(Files::isDirectory).toList()) {
        try (var files = Files.walk(tests)) {
          files.filter(file -> file.endsWith(name + ".java")).forEach(found::add);
        }
      }
    }
    return found;
  }

  private static String page() {
    return contentOf(HOME.resolve("docs/programs/guarantees.md").toFile());
  }
}
