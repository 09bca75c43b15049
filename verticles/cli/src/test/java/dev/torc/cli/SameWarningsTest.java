package dev.torc.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cli.remote.StatusCommand;
import dev.torc.verticles.admission.Nodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Status, /health and the console take their warnings from one list. */
class SameWarningsTest {
  private static final String WARNING = "Warning: ";

  @TempDir
  Path directory;

  @Test
  void allThreeShowTheSameWarnings() throws IOException {
    var noDirectory = Files.createFile(directory.resolve("backups"));
    try (var nodes = new Nodes(directory)) {
      var common = List.of(nodes.seeds("a", "b"), "cluster.expect=2", "cluster.replicas=2", "gossip.interval=50ms");
      nodes.start("a", common.toArray(String[]::new));
      nodes.start("b", Stream.concat(common.stream(), Stream.of("backup.target=" + noDirectory, "backup.every=5s"))
          .toArray(String[]::new));

      awaitTheSame(nodes, "b", "b: backups fail", "each key has 2 replicas");
      nodes.await("another node shows what only b knows", () -> has(ofStatus(nodes, "a"), "b: backups fail")
          && ofConsole(nodes, "a").stream().sorted().toList().equals(ofStatus(nodes, "a").stream().sorted().toList()));

      nodes.stop("b");
      awaitTheSame(nodes, "a", "reads and writes fail", "each key has 2 replicas");
      assertThat(ofConsole(nodes, "a").getFirst()).startsWith("reads and writes fail");
    }
  }

  /** The three are asked one after another, and the list changes until the nodes are at rest. */
  private static void awaitTheSame(Nodes nodes, String name, String... starts) {
    nodes.await("status, /health and the console of " + name + " have " + List.of(starts), () -> {
      var health = nodes.http(name, "/health").lines().skip(1).toList();
      return Stream.of(starts).allMatch(start -> has(health, start)) && ofConsole(nodes, name).equals(health)
          && ofStatus(nodes, name).stream().sorted().toList().equals(health.stream().sorted().toList());
    });
  }

  private static boolean has(List<String> warnings, String start) {
    return warnings.stream().anyMatch(it -> it.startsWith(start));
  }

  private static List<String> ofConsole(Nodes nodes, String name) {
    return new JsonObject(nodes.http(name, "/console/cluster").substring("200 ".length())).getJsonArray("notices")
        .stream().map(JsonObject.class::cast).filter(it -> !it.getString("kind").equals("advice"))
        .map(it -> it.getString("text")).toList();
  }

  private static List<String> ofStatus(Nodes nodes, String name) {
    var out = new StringWriter();
    new CommandLine(new StatusCommand()).setOut(new PrintWriter(out)).execute("--port=" + nodes.clientPort(name));
    return out.toString().lines().filter(it -> it.startsWith(WARNING)).map(it -> it.substring(WARNING.length()))
        .toList();
  }
}
