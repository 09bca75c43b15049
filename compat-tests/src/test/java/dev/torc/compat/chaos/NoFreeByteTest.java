package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.SingleNodes;
import dev.torc.compat.resp.RespSocket;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three nodes whose disks are filled to the last byte. An error is definite only if the executor answers within 200 ms,
 * because the request is sent again otherwise.
 */
@Tag("system")
@Tag("alone")
class NoFreeByteTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<Integer> ALL = List.of(0, 1, 2);

  private final SingleNodes nodes = new SingleNodes("full", ALL.size());

  @Test
  void aWriteGetsADefiniteErrorAndNeverAppears() {
    Network.assumePossible();
    try (var first = SmallDisk.mount(nodes.home("n0"));
        var second = SmallDisk.mount(nodes.home("n1"));
        var third = SmallDisk.mount(nodes.home("n2"));
        nodes) {
      start();
      assertThat(call(0, "SET", "key", "old")).isEqualTo("OK");
      // A disk without a free byte cannot end a lock.
      assertThat(call(0, "KV.GET", "key", "LEVEL", "ALL")).asString().contains("old");

      fill(first, 0);
      fill(second, 1);
      assertWritesAreRefused();
      fill(third, 2);
      assertWritesAreRefused();

      List.of(first, second, third).forEach(SmallDisk::free);
      Eventually.that("writes are accepted", LIMIT, () -> call(0, "SET", "other", "new").equals("OK"));
      ALL.forEach(node -> assertThat(call(node, "GET", "key")).isEqualTo("old"));
    }
  }

  private void start() {
    var seeds = nodes.ports().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    ALL.forEach(node -> nodes.start("n" + node, "server", "--name", "n" + node, "--port", "" + nodes.port(node),
        "--seeds", seeds, "--expect", "3", "--set", "engine.low-space=2 MiB", "--set", "engine.memtable=4 MiB"));
    ALL.forEach(nodes::awaitService);
  }

  private void fill(SmallDisk disk, int node) {
    disk.fill();
    Eventually.that("the node notices its disk", LIMIT, () -> !nodes.ask(node, "INFO", "torc").contains("disk:ok"));
  }

  private void assertWritesAreRefused() {
    for (int node : ALL) {
      assertThat(call(node, "SET", "key", "new")).asString().contains("ERR disk", "nothing was applied");
      assertThat(call(node, "GET", "key")).isEqualTo("old");
    }
  }

  private Object call(int node, String... words) {
    try (var socket = RespSocket.connect(nodes.port(node))) {
      return socket.call(words);
    }
  }
}
