package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The console in headless Chromium. console.js has the checks, and leaves screenshots beside the data of the nodes. */
@Tag("long")
class ConsoleTest {
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void anOpenPageFollowsTheClusterWhileNodesDieAndReturn() throws IOException, InterruptedException {
    Program.assumeInstalled("node", "nodejs");
    Program.assumeInstalled("chromium", "chromium");
    Requirement.check(Files.exists(Path.of("src/test/programs/node_modules/playwright-core")),
        "no packages for Node.js; run npm ci --prefix compat-tests/src/test/programs");
    try (var cluster = Cluster.start("console", 3, "request.timeout=10s")) {
      cluster.awaitAllUp();
      var browser = new ProcessBuilder("node", "src/test/programs/console.js", "" + cluster.port(0),
          cluster.data().toString()).redirectErrorStream(true).start();
      var lines = new ArrayList<String>();
      try (var requests = browser.inputReader(); var answers = browser.outputWriter()) {
        for (var line = requests.readLine(); line != null; line = requests.readLine()) {
          lines.add(line);
          if (perform(line, cluster)) {
            answers.write("done\n");
            answers.flush();
          }
        }
        assertThat(browser.waitFor()).as(String.join("\n", lines)).isZero();
      } finally {
        browser.descendants().forEach(ProcessHandle::destroyForcibly);
        browser.destroyForcibly().waitFor();
      }
      assertThat(lines).containsSubsequence("kill n3", "start n3", "kill n1", "passed");
    }
  }

  /** False if the line asks for nothing. */
  private static boolean perform(String line, Cluster cluster) {
    switch (line) {
      case "kill n1" -> cluster.kill(0);
      case "kill n3" -> cluster.kill(2);
      case "start n3" -> cluster.up();
      default -> {
        return false;
      }
    }
    return true;
  }
}
