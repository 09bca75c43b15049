package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Load;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The lines of the README that add, replace and remove nodes. Clients read and write all the time, and see no error.
 */
@Tag("quiet")
@Timeout(1200)
@Tag("long")
class GrowingClusterTest {
  private static final Path README = Path.of("").toAbsolutePath().resolveSibling("README.md");
  private static final String SECTION = "## Add, replace and remove nodes";
  private static final int FIRST_PORT = 7001;
  private static final int NODES = 5;

  private final SingleNodes nodes = new SingleNodes("growing", NODES);

  @Test
  void clientsSeeNoErrorWhileNodesJoinDieAndLeave() throws IOException {
    var lines = lines();
    assertThat(lines).extracting(line -> line.get(0)).containsExactly("server", "join", "join", "topology", "replace",
        "join", "leave");
    try (nodes) {
      start(lines.get(0));
      nodes.awaitService(0);
      try (var load = Load.lightlyThrough("growing", nodes.ports())) {
        start(lines.get(1));
        start(lines.get(2));
        nodes.awaitSettled(0, load, "a", "b", "c");
        assertThat(output(lines.get(3))).endsWith("all slots are where they belong\n");
        load.awaitProgress(100);

        nodes.kill("c");
        nodes.awaitState(0, "c", "down");
        start(lines.get(4));
        nodes.awaitSettled(0, load, "a", "b", "d");

        start(lines.get(5));
        nodes.awaitSettled(0, load, "a", "b", "d", "e");
        assertThat(output(lines.get(6))).endsWith("all slots are where they belong\n");
        assertThat(nodes.assertEnds("a")).isZero();
        assertThat(nodes.log("a")).contains("this node has left the cluster").doesNotContain("did not stop cleanly");
        load.awaitProgress(100);

        var written = load.stop();
        assertThat(load.failures()).isEmpty();
        written.forEach((key, value) -> assertThat(nodes.ask(4, "GET", key)).as(key).isEqualTo(value));
      }
    }
  }

  /** The words of each line behind deploy/torc, with the ports of this test. */
  private List<List<String>> lines() throws IOException {
    var text = Files.readString(README);
    var block = text.substring(text.indexOf(SECTION)).split("```")[1];
    for (int node = 0; node < NODES; node++) {
      block = block.replace(Integer.toString(FIRST_PORT + node), Integer.toString(nodes.port(node)));
    }
    return block.lines().map(line -> line.replaceAll(" *#.*", "")).filter(line -> !line.isEmpty())
        .map(line -> List.of(line.replaceFirst("^deploy/torc ", "").split(" "))).toList();
  }

  private void start(List<String> line) {
    nodes.start(line.get(line.indexOf("--name") + 1), line.toArray(String[]::new));
  }

  /** The output of a line that ends by itself. */
  private String output(List<String> line) {
    var words = new ArrayList<>(line);
    if (!words.contains("--port")) {
      words.addAll(List.of("--port", Integer.toString(nodes.port(0))));
    }
    var ended = Torc.run(words.toArray(String[]::new));
    assertThat(ended.exit()).as(ended.text()).isZero();
    return ended.out();
  }
}
