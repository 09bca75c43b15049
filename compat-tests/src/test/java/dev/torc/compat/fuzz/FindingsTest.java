package dev.torc.compat.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FindingsTest {
  /** The name of each file begins with its target. */
  private static final Path FINDINGS = Path.of("src/test/resources/findings");

  @ParameterizedTest
  @EnumSource(FuzzTarget.class)
  void eachSeedKeepsTheLaws(FuzzTarget target) {
    assertThat(target.seeds()).isNotEmpty().allSatisfy(target::check);
  }

  @Test
  void eachInputThatOnceBrokeALawKeepsIt() throws IOException {
    try (var files = Files.list(FINDINGS)) {
      assertThat(files.sorted().toList()).isNotEmpty().allSatisfy(file -> {
        var name = file.getFileName().toString();
        var target = FuzzTarget.valueOf(name.substring(0, name.indexOf('-')).toUpperCase(Locale.ROOT));
        assertThatCode(() -> target.check(Files.readAllBytes(file))).as(name).doesNotThrowAnyException();
      });
    }
  }
}
