package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three nodes start with empty directories. */
@Tag("long")
@OnEightCores
class LostDisksTest {
  private static final int KEYS = 100;
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final String STATE = "n2, n3 have lost the votes with the disk. Run: torc topology recover";

  @Test
  void theClusterSaysWhatDoesNotWorkUntilItIsRecovered() throws Exception {
    try (var cluster = Cluster.start("lost-disks", 3, "clock.max-skew=2s"); var socket = cluster.connect(0, 30_000)) {
      IntStream.range(0, KEYS).forEach(i -> socket.call("KV.SET", "key" + i, "value", "LEVEL", "ALL"));
      assertThat(socket.call("ACL", "SETUSER", "ann")).isEqualTo("OK");
      for (int node = 1; node <= 2; node++) {
        cluster.kill(node);
        assertThat(Program.run("rm", "-r", cluster.home(node).toString()).exit()).isZero();
      }
      Eventually.that("the survivor is not ready", PATIENCE, () -> !isReady(cluster));
      cluster.up();
      Eventually.that("the survivor is ready", PATIENCE, () -> isReady(cluster));
      IntStream.range(0, KEYS).forEach(i -> assertThat(socket.call("GET", "key" + i)).isEqualTo("value"));
      assertThat(socket.call("ACL", "DELUSER", "ann")).isInstanceOfSatisfying(RespSocket.ErrorReply.class,
          error -> assertThat(error.text()).startsWith("UNCERTAIN").endsWith(STATE));
      var port = Integer.toString(cluster.port(0));
      assertThat(Torc.run("status", "--port", port).out()).contains(STATE);
      assertThat(cluster.metrics(0)).contains("torc_council_lost 1");
      assertThat(Torc.run("topology", "recover", "--port", port).out())
          .startsWith("16384 of 16384 slots may have lost");
      assertThat(socket.call("ACL", "DELUSER", "ann")).isEqualTo(1L);
      assertThat(cluster.metrics(0)).contains("torc_council_lost 0");
      assertThat(cluster.log(0)).contains("the council cannot vote", "the user ann was deleted");
    }
  }

  private static boolean isReady(Cluster cluster) {
    try {
      var health = (HttpURLConnection) URI.create("http://127.0.0.1:" + (cluster.port(0) + 1_000) + "/health").toURL()
          .openConnection();
      try {
        return health.getResponseCode() == 200;
      } finally {
        health.disconnect();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
