package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node with a new disk copies its slots at a limited rate. It is killed meanwhile, and so is one of its sources. */
@OnEightCores
@Tag("long")
class InterruptedCopyTest {
  private static final int KEYS = 400;
  private static final String VALUE = "x".repeat(20_000);
  private static final int SLOTS = 16_384;
  private static final Duration TIMEOUT = Duration.ofSeconds(180);
  private static final Pattern LEFT = Pattern.compile("catching_up:(\\d+) of");

  @Test
  void theCopyResumesAndEndsWithEachValueAndEachLaterWrite() {
    try (var cluster = Cluster.start("interrupted-copy", 3, "antientropy.max-bytes-per-second=1MiB",
        "request.timeout=10s"); var socket = cluster.connect(0, 30_000)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(socket.call("RPUSH", "list" + i, "first", VALUE, VALUE + i)).isEqualTo(3L);
      }
      cluster.kill(2);
      assertThat(Program.run("rm", "-r", cluster.home(2).toString()).exit()).isZero();
      cluster.up();
      int left = awaitFewerSlotsThan(SLOTS * 3 / 4, cluster);
      cluster.kill(2);
      cluster.up();
      assertThat(awaitFewerSlotsThan(SLOTS + 1, cluster)).as("whole slots stay whole").isLessThanOrEqualTo(left);
      cluster.kill(1);
      cluster.up();
      cluster.awaitAllUp();
      for (int i = 0; i < KEYS; i++) {
        assertThat(socket.call("LPOP", "list" + i)).isEqualTo("first");
      }
      Eventually.that("it has caught up", TIMEOUT, () -> slotsLeft(cluster) == 0);
      Eventually.that("its own copy has each list", TIMEOUT, () -> hasEachList(cluster));
    }
  }

  private static boolean hasEachList(Cluster cluster) {
    try (var socket = cluster.connect(2, 30_000)) {
      assertThat(socket.call("KV.LEVEL", "READ", "ONE")).isEqualTo("OK");
      return IntStream.range(0, KEYS)
          .allMatch(i -> List.of(VALUE, VALUE + i).equals(socket.call("LRANGE", "list" + i, "0", "-1")));
    }
  }

  /** Returns how many are left, which is at least one. */
  private static int awaitFewerSlotsThan(int limit, Cluster cluster) {
    var left = new int[1];
    Eventually.that("the copy is under way", TIMEOUT, () -> {
      left[0] = slotsLeft(cluster);
      return left[0] > 0 && left[0] < limit;
    });
    return left[0];
  }

  private static int slotsLeft(Cluster cluster) {
    try (var socket = cluster.connect(2, 30_000)) {
      var left = LEFT.matcher(socket.call("INFO", "torc").toString());
      return left.find() ? Integer.parseInt(left.group(1)) : 0;
    }
  }
}
