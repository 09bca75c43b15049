package dev.torc.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.NodeLauncher;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** profile with a real process that only imitates a node. */
@Timeout(180)
class ProfileCommandTest {
  @TempDir
  Path data;

  private Process node;
  private String out = "";
  private String err = "";

  /** A program that a node's command line starts, and that uses a whole core. */
  static final class Busy {
    private Busy() {}

    public static void main(String[] arguments) {
      for (long i = 0; arguments.length > 0; i++) {
        spin(i);
      }
    }

    private static void spin(long from) {
      long sum = from;
      for (int i = 0; i < 1 << 20; i++) {
        sum = sum * 31 + i;
      }
      if (sum == 42) {
        System.out.println(sum);
      }
    }
  }

  @AfterEach
  void noProcessIsLeft() throws Exception {
    if (node != null) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void theResultNamesTheFunctionsThatWereBusy() throws Exception {
    start();
    Path stacks = data.resolve("stacks.txt");
    assertThat(profile("n1", "--seconds", "1", "--out", stacks.toString())).as(err).isZero();
    assertThat(out).contains("Observing n1 for 1 s", "Wrote " + stacks);
    assertThat(stacks).content().contains("Busy.spin");

    Path graph = data.resolve("graph.html");
    assertThat(torc("profile", "--pid", "" + node.pid(), "--seconds", "1", "--out", graph.toString())).as(err).isZero();
    assertThat(graph).content().contains("<html", "process " + node.pid(), "spin");
    assertThat(node.isAlive()).isTrue();
  }

  @Test
  void whatCannotBeProfiledIsRefusedAtOnce() {
    new ClusterLayout(data, 2, 12_001).record();
    assertRefused("NODE = n3 is not allowed; allowed: 1 to 2", profile("n3"));
    assertRefused("n2 does not run. Start it with torc up --data " + data, profile("2"));
    assertRefused("--seconds = soon is not allowed; allowed: 1 to 3600", profile("n1", "--seconds", "soon"));
    assertRefused("--seconds = 0 is not allowed; allowed: 1 to 3600", profile("n1", "--seconds", "0"));
    assertRefused("which node? Give either NODE, such as n1, or --pid", profile());
    assertRefused("which node? Give either NODE, such as n1, or --pid", profile("n1", "--pid", "1"));
    long own = ProcessHandle.current().pid();
    assertRefused("--pid = " + own + " is not allowed; allowed: the process of a running node",
        profile("--pid", "" + own));
  }

  @Test
  void aResultThatCannotBeWrittenIsRefusedBeforeTheNodeIsObserved() throws Exception {
    start();
    assertRefused("--out = a.svg is not allowed; allowed: a file that ends in .html or .txt",
        profile("n1", "--out", "a.svg"));
    assertRefused("--out = /nowhere/a.html is not allowed; allowed: a file in a directory that you may write to",
        profile("n1", "--out", "/nowhere/a.html"));
  }

  private void start() throws Exception {
    new ClusterLayout(data, 1, 12_001).record();
    var java = List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx32m", "-cp",
        System.getProperty("java.class.path"), Busy.class.getName(), "server", "--data", data.resolve("n1").toString());
    node = new ProcessBuilder(java).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    Files.createDirectory(data.resolve("n1"));
    Files.writeString(data.resolve("n1").resolve("torc.pid"), node.pid() + "\n");
  }

  private void assertRefused(String line, int exit) {
    assertThat(exit).isEqualTo(1);
    assertThat(err).isEqualTo("torc: " + line + "\n");
  }

  private int profile(String... arguments) {
    var line = new java.util.ArrayList<>(List.of("profile", "--data", data.toString()));
    line.addAll(List.of(arguments));
    return torc(line.toArray(String[]::new));
  }

  private int torc(String... arguments) {
    var outWriter = new StringWriter();
    var errWriter = new StringWriter();
    int exit = Main
        .commandLine(config -> Future.failedFuture("not here"), new NodeLauncher(List.of(), List.of(), List.of()),
            Map.of())
        .setOut(new PrintWriter(outWriter, true)).setErr(new PrintWriter(errWriter, true)).execute(arguments);
    out = outWriter.toString();
    err = errWriter.toString();
    return exit;
  }
}
