package dev.torc.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.resp.RespSocket;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A trim whose writes do not fit into the heap of a node is atomic. */
@Tag("alone")
@Tag("long")
@Timeout(1_800)
class LargeTrimTest {
  private static final int PUSHED = 2_000;
  private static final long REMOVED = TestSize.of(200_000, 5_000_000);
  /** More than a purge would write again. */
  private static final long KEPT = 40_000;

  private static SmallNodes nodes;

  @BeforeAll
  static void start() {
    nodes = new SmallNodes(3);
    nodes.start(nodes.all());
  }

  @AfterAll
  static void stop() {
    try (var stopped = nodes) {
      assertThat(stopped.faults(Scale.MAX_HELD_MIB)).isEmpty();
    }
  }

  private static void fill(RespSocket socket, String key) {
    for (int first = 0; first < REMOVED + KEPT; first += PUSHED) {
      var items = IntStream.range(first, first + PUSHED).mapToObj(Integer::toString);
      assertThat(socket.call(Stream.concat(Stream.of("RPUSH", key), items).toArray(String[]::new)))
          .isEqualTo((long) first + PUSHED);
    }
  }

  @Test
  void aReaderSeesAllOfItOrNothing() {
    try (var writer = nodes.connect(0); var reader = nodes.connect(1)) {
      fill(writer, "read");
      var seen = new TreeSet<String>();

      var trimmed = CompletableFuture.supplyAsync(() -> writer.call("LTRIM", "read", "" + REMOVED, "-1"));
      while (!trimmed.isDone()) {
        seen.add(reader.call("LLEN", "read").toString());
      }

      assertThat(trimmed.join()).isEqualTo("OK");
      assertThat(seen).isSubsetOf("" + (REMOVED + KEPT), "" + KEPT);
      assertThat(reader.call("LRANGE", "read", "0", "0")).isEqualTo(List.of("" + REMOVED));
    }
  }

  @Test
  void nodesThatAreKilledWithHalfOfItFinishIt() {
    try (var writer = nodes.connect(0); var reader = nodes.connect(1)) {
      fill(writer, "killed");
      // A read at this level passes the lock.
      reader.call("KV.LEVEL", "READ", "ONE");
      writer.send(RespSocket.command("LTRIM", "killed", "" + REMOVED, "-1"));
      nodes.await("a replica has merged a piece",
          () -> reader.call("LRANGE", "killed", "0", "0") instanceof List<?> first && !first.equals(List.of("0")));
      nodes.kill(nodes.all());
    }

    nodes.start(nodes.all());

    try (var reader = nodes.connect(2)) {
      assertThat(reader.call("LLEN", "killed")).isEqualTo(KEPT);
      assertThat(reader.call("LRANGE", "killed", "0", "0")).isEqualTo(List.of("" + REMOVED));
    }
  }
}
