package dev.torc.protocol.command.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandDocsTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "commands.md");

  @Test
  void thePageHasEachCommand() {
    var page = CommandDocs.markdown();
    assertThat(CommandTable.commands()).allSatisfy(spec -> assertThat(page).containsIgnoringCase("| `" + spec.name()));
  }

  @Test
  void thePageIsWhatTheTableSays() throws IOException {
    if (Boolean.getBoolean("commands.write")) {
      Files.createDirectories(PAGE.getParent());
      Files.writeString(PAGE, CommandDocs.markdown());
    }
    assertThat(Files.exists(PAGE) ? Files.readString(PAGE) : "")
        .as("%s; write it anew: mvn -pl protocol test -Dtest=CommandDocsTest -Dcommands.write=true", PAGE)
        .isEqualTo(CommandDocs.markdown());
  }
}
