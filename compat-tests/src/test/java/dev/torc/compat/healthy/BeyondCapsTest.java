package dev.torc.compat.healthy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Program;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One small node has more data of some kind than one of its steps takes. */
@Tag("system")
class BeyondCapsTest {
  private static Cluster cluster;

  @BeforeAll
  static void start() {
    cluster = Cluster.start("caps", 1, Map.of("TORC_MEMORY", "512MiB"), Cluster.HASTE);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aSnapshotHasSparseBitmapsThatTogetherExceedTheHeap(@TempDir Path directory) {
    var file = directory.resolve("dump.rdb").toString();
    try (var socket = cluster.connect(0, 120_000)) {
      socket.call("FLUSHALL");
      IntStream.range(0, 30).forEach(day -> socket.call("SETBIT", "active:" + day, "70000000", "1"));
      assertThat(Program.run("redis-cli", "-p", "" + cluster.port(0), "--rdb", file).exit()).isZero();
      assertThat(Program.run("redis-check-rdb", file).text()).contains("30 keys read");
    }
  }

  /** The names have 10 MB, and one command deletes 8 MB. */
  @Test
  void noCommandSeesAnExpiredField() {
    var fill = "for i = 1, 100 do redis.call('HSETEX', KEYS[1], 'PX', 1, 'FIELDS', 1, i .. string.rep('x', 1e5), 'v')";
    try (var socket = cluster.connect(0, 120_000)) {
      socket.call("HSET", "h", "lasting", "v");
      assertThat(socket.call("EVAL", fill + " end return 1", "1", "h")).isEqualTo(1L);
      assertThat(socket.call("HLEN", "h")).isEqualTo(1L);
    }
  }
}
