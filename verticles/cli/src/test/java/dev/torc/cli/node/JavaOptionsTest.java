package dev.torc.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.Hardware;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JavaOptionsTest {
  private static final Hardware MACHINE = new Hardware(2, 8L << 30, 64L << 20);

  @TempDir
  Path directory;

  @Test
  void aFlagWinsOverTheEnvironmentAndThatOverTheFile() throws IOException {
    Files.writeString(directory.resolve("sizes.conf"), "torc.memory = 1g");
    String file = "--config=" + Files.writeString(directory.resolve("my torc.conf"), "include \"sizes.conf\"");
    var environment = Map.of("TORC_MEMORY", "2g");
    assertThat(gibibytes(Map.of(), "server")).isEqualTo(8);
    assertThat(gibibytes(Map.of(), "server", file)).isEqualTo(1);
    assertThat(gibibytes(environment, "server", file)).isEqualTo(2);
    assertThat(gibibytes(environment, "server", "--set", "memory=3g", file)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"join a:7001 --name n4", "replace n2 a:7001", "restore --nodes a:7001 --to new --force copy"})
  void eachCommandOfANodeGetsTheConfiguredMemory(String line) {
    assertThat(gibibytes(Map.of("TORC_MEMORY", "2g"), line.split(" "))).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--set memory=much", "--set memory=1m", "--set memory", "--set memroy=1g", "--config",
      "--config missing.conf", "--unknown", "--help"})
  void wrongInputIsLeftForTheNodeToReport(String flags) {
    assertThat(gibibytes(Map.of(), ("server " + flags).split(" "))).isEqualTo(8);
  }

  private static long gibibytes(Map<String, String> environment, String... arguments) {
    return JavaOptions.plan(MACHINE, environment, arguments).bytes() >> 30;
  }
}
