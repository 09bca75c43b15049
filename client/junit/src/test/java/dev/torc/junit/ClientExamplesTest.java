package dev.torc.junit;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java in the README and in the client's page compiles. {@link ClientOnThreeNodesTest} runs that of the page. */
class ClientExamplesTest {
  @ParameterizedTest
  @ValueSource(strings = {"README.md", PageExamples.CLIENT_PAGE})
  void theExamplesCompile(String page, @TempDir Path directory) throws IOException {
    new PageExamples("void run(MeterRegistry registry) {\n" + String.join("\n", PageExamples.of(page)) + "}",
        directory);
  }
}
