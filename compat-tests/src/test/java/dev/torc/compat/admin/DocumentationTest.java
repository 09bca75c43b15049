package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.OnSharedCluster;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.SharedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands in the documentation print what the pages say. */
@OnSharedCluster
@Tag("system")
class DocumentationTest {
  private static final Path PAGE = Path.of("").toAbsolutePath().resolveSibling("docs/programs/conflicts.md");
  private static final String SHOWN = "#> ";
  private static final int FIRST_PORT = 7001;
  /** The first redis-cli that has --json. */
  private static final int LEAST_VERSION = 7;

  @Test
  void theWorkedConflictEndsAsItSays() throws IOException {
    assumeRedisCli();
    var lines = bashLines(Files.readAllLines(PAGE));
    var shown = lines.stream().filter(line -> line.startsWith(SHOWN)).map(line -> line.substring(SHOWN.length()))
        .toList();
    assertThat(shown).as("lines of output in %s", PAGE).hasSizeGreaterThan(5);

    var ended = Program.run(List.of("bash", "-eu", "-o", "pipefail"), Map.of(), script(lines));

    assertThat(ended.err()).isEmpty();
    assertThat(ended.exit()).isZero();
    assertThat(comparable(ended.out().lines().toList())).isEqualTo(comparable(shown));
  }

  /** The lines of the bash blocks on the page. */
  private static List<String> bashLines(List<String> page) {
    var lines = new ArrayList<String>();
    boolean inside = false;
    for (var line : page) {
      if (line.startsWith("```")) {
        inside = line.equals("```bash");
      } else if (inside) {
        lines.add(line);
      }
    }
    return lines;
  }

  /** The lines with other ports. */
  private static byte[] script(List<String> lines) {
    var script = String.join("\n", lines) + "\n";
    for (int node = 0; node < SharedCluster.get().size(); node++) {
      script = script.replace("-p " + (FIRST_PORT + node) + " ", "-p " + SharedCluster.get().port(node) + " ");
    }
    assertThat(script).doesNotContain("-p 700");
    return script.getBytes(StandardCharsets.UTF_8);
  }

  /** Removes what differs from run to run: contexts and times. */
  private static List<String> comparable(List<String> lines) {
    return lines.stream().map(line -> line.replaceAll("\"context\":\"[\\w-]{5,}…?\"", "\"context\":…")
        .replaceAll("\"written\":\\d{13}", "\"written\":…")).toList();
  }

  private static void assumeRedisCli() {
    int version = 0;
    try {
      var words = Program.run("redis-cli", "--version").out().strip().split("[ .]");
      version = Integer.parseInt(words[1]);
    } catch (RuntimeException missing) {
      // No redis-cli is installed.
    }
    Requirement.check(version >= LEAST_VERSION,
        "no redis-cli 7 or newer; install it (Debian: apt install redis-tools)");
  }
}
