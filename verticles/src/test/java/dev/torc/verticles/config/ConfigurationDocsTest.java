package dev.torc.verticles.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.file.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConfigurationDocsTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");

  private final ConfigurationDocs docs;

  ConfigurationDocsTest() throws IOException {
    docs = new ConfigurationDocs(Files.readAllLines(Path.of("src", "main", "resources", "reference.conf")));
  }

  @Test
  void thePageIsWhatTheFileSays() throws IOException {
    if (Boolean.getBoolean("configuration.write")) {
      Files.writeString(PAGE, docs.markdown());
    }
    assertThat(Files.exists(PAGE) ? Files.readString(PAGE) : "")
        .as("docs/reference/configuration.md; its first lines say how to write it again").isEqualTo(docs.markdown());
  }

  @Test
  void everyKeyHasAMeaningAndItsAllowedValues() {
    assertThat(docs.keys()).extracting(key -> "torc." + key.name())
        .containsExactlyInAnyOrderElementsOf(ConfigSources.keys());
    assertThat(docs.keys()).allSatisfy(key -> {
      assertThat(key.meaning()).as("comment of %s", key.name()).isNotEmpty();
      assertThat(key.allowed()).as("\"Allowed:\" in the comment of %s", key.name()).isNotEmpty();
    });
  }
}
