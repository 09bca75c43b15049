package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The console in headless Chromium. The programs have the checks, and leave screenshots beside the nodes' data. */
@Tag("long")
class ConsoleTest {
  private static final Map<String, String> LOGIN = Map.of("REDISCLI_AUTH", "secret");

  @BeforeAll
  static void needsABrowser() {
    Program.assumeInstalled("node", "nodejs");
    Program.assumeInstalled("chromium", "chromium");
    Requirement.check(Files.exists(Path.of("src/test/programs/node_modules/playwright-core")),
        "no packages for Node.js; run npm ci --prefix compat-tests/src/test/programs");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void anOpenPageFollowsTheClusterWhileNodesDieAndReturn() throws IOException, InterruptedException {
    try (var cluster = Cluster.start("console", 3, "request.timeout=10s")) {
      cluster.awaitAllUp();
      assertThat(browse("console.js", cluster, Map.of())).containsSubsequence("kill n3", "start", "kill n1", "passed");
    }
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void afterALoginOverTlsThePageNamesEachOutageAndItsCause() throws IOException, InterruptedException {
    var files = Cluster.fresh("console-files");
    var made = Torc.run("certificates", "--out", files.toString(), "localhost,127.0.0.1");
    assertThat(made.exit()).as(made.text()).isZero();
    var password = Files.writeString(files.resolve("password"), "secret");
    var noDirectory = Files.createFile(files.resolve("backups"));
    try (var cluster = Cluster.start("console-outages", 4, LOGIN, "requirepass-file=" + password, "tls.http=yes",
        "tls.cert-file=" + files.resolve("localhost.pem"), "tls.key-file=" + files.resolve("localhost-key.pem"),
        "tls.ca-cert-file=" + files.resolve("ca.pem"), "backup.target=" + noDirectory, "backup.every=5s",
        "request.timeout=10s", "gossip.interval=200ms")) {
      assertThat(browse("console-outages.js", cluster, LOGIN)).containsSubsequence("start", "kill n1", "passed");
    }
  }

  /** Runs the program, performs what it asks for, and returns its lines. */
  private static List<String> browse(String program, Cluster cluster, Map<String, String> environment)
      throws IOException, InterruptedException {
    var browser = new ProcessBuilder("node", "src/test/programs/" + program, "" + cluster.port(0),
        cluster.data().toString()).redirectErrorStream(true).start();
    var lines = new ArrayList<String>();
    try (var requests = browser.inputReader(); var answers = browser.outputWriter()) {
      for (var line = requests.readLine(); line != null; line = requests.readLine()) {
        lines.add(line);
        if (line.matches("start|(kill|empty) n\\d")) {
          perform(line, cluster, environment);
          answers.write("done\n");
          answers.flush();
        }
      }
      assertThat(browser.waitFor()).as(String.join("\n", lines)).isZero();
    } finally {
      browser.descendants().forEach(ProcessHandle::destroyForcibly);
      browser.destroyForcibly().waitFor();
    }
    return lines;
  }

  private static void perform(String line, Cluster cluster, Map<String, String> environment) {
    if (line.equals("start")) {
      cluster.up(environment);
      return;
    }
    int node = line.charAt(line.length() - 1) - '1';
    if (line.startsWith("kill")) {
      cluster.kill(node);
    } else {
      assertThat(Program.run("rm", "-r", cluster.home(node).toString()).exit()).isZero();
    }
  }
}
