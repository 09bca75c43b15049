package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The demonstrations in README.md and docs/operate/failures.md print what they say. */
@Tag("long")
class BreakItTest {
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();
  private static final String SHOWN = "#> ";

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/operate/failures.md"})
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void theClusterIsBrokenAndRepairedAsItSays(String page) throws IOException {
    assumeRoot();
    var lines = block(page);
    var shown = lines.stream().filter(line -> line.startsWith(SHOWN)).map(line -> line.substring(SHOWN.length()))
        .toList();
    assertThat(shown).hasSizeGreaterThan(3);
    var directory = Cluster.fresh("break-it");
    Files.createSymbolicLink(directory.resolve("deploy"), HOME.resolve("deploy"));
    try {
      var ended = Program.run(List.of("bash", "-eu", "-o", "pipefail", "-c", script(directory, lines)),
          Torc.environment(), new byte[0]);
      assertThat(ended.exit()).as(ended.text()).isZero();
      assertThat(ended.out().lines()).as(ended.text()).containsSubsequence(shown);
    } finally {
      Torc.run("down", "--data", directory.resolve("data").toString());
    }
  }

  private static void assumeRoot() {
    Program.assumeInstalled("redis-cli", "redis-tools");
    Program.assumeInstalled("nft", "nftables");
    boolean root = Program.run("nft", "list", "tables").exit() == 0;
    Requirement.check(root, "this process may not set packet filter rules; run the test as root");
  }

  /** The lines of the page's blocks of bash. */
  private static List<String> block(String page) throws IOException {
    var lines = new ArrayList<String>();
    boolean inside = false;
    for (var line : Files.readAllLines(HOME.resolve(page))) {
      if (line.startsWith("```")) {
        inside = line.equals("```bash");
      } else if (inside) {
        lines.add(line);
      }
    }
    return lines;
  }

  /** The lines with another directory and other ports, and without sudo. */
  private static String script(Path directory, List<String> lines) {
    int base = Ports.base(3);
    var script = "cd " + directory + "\n" + String.join("\n", lines).replace("sudo ", "")
        .replace("deploy/torc up", "deploy/torc up --base-port " + base)
        .replace("deploy/torc status", "deploy/torc status --port " + base);
    for (int node = 0; node < 3; node++) {
      script = script.replace("-p " + (7_001 + node) + " ", "-p " + (base + node) + " ");
    }
    assertThat(script).doesNotContain("-p 700");
    return script;
  }
}
