package dev.torc.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.FormerRelease;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The former release stores a vote that it cannot merge within its heap, and tries again at each start. */
@Tag("alone")
@Timeout(600)
@Tag("long")
class UnfinishedBatchTest {
  private static final int ENTRIES = 96;
  private static final String BODY = "x".repeat(1 << 20);
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void aDirectoryThatEndsTheFormerReleaseAtEachStartOpensWithTheSameMemory() {
    var release = FormerRelease.of(FormerRelease.FORMAT_4);
    SingleNodes.Launcher former = (output, words) -> release.start(Scale.SMALL_HEAP, output, words);
    var environment = Map.of("TORC_MEMORY", "512MiB", "TORC_JAVA_OPTS",
        Torc.environment().get("TORC_JAVA_OPTS") + " " + String.join(" ", Scale.SMALL_HEAP));
    try (var nodes = new SmallNodes(3)) {
      nodes.launch(nodes.all(), former);
      nodes.awaitService();
      try (var socket = nodes.connect(0)) {
        for (int entry = 1; entry <= ENTRIES; entry++) {
          assertThat(socket.call("XADD", "events", entry + "-1", "body", BODY)).isEqualTo(entry + "-1");
        }
        socket.send(RespSocket.command("XTRIM", "events", "MAXLEN", "1"));
        awaitOverflow(nodes);
      }
      nodes.launch(nodes.all(), former);
      awaitOverflow(nodes);

      nodes.launch(nodes.all(), (output, words) -> Torc.start(environment, output, words));
      nodes.awaitService();
      nodes.all().forEach(node -> assertTrimmed(nodes, node));
      assertThat(nodes.faults(Integer.MAX_VALUE)).isEmpty();
    }
  }

  /** Waits until a node has run out of memory, and kills the others. */
  private static void awaitOverflow(SmallNodes nodes) {
    Eventually.that("a node of the former release ends", LIMIT, () -> !nodes.ended().isEmpty());
    nodes.kill(nodes.all());
    assertThat(nodes.faults(Integer.MAX_VALUE)).anyMatch(fault -> fault.endsWith("out of memory"));
  }

  /** At the level ONE, each node answers from its own directory. */
  private static void assertTrimmed(SmallNodes nodes, int node) {
    try (var socket = nodes.connect(node)) {
      socket.call("KV.LEVEL", "READ", "ONE");
      nodes.await(SmallNodes.name(node) + " has finished the batch", () -> socket.call("XLEN", "events").equals(1L));
      assertThat(socket.call("XRANGE", "events", "-", "+").toString()).startsWith("[[" + ENTRIES + "-1, [body, xxx");
    }
  }
}
