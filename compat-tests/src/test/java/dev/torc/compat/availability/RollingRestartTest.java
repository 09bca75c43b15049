package dev.torc.compat.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.client.CountingClients;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Torc;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All nodes are restarted one after another, while clients of several kinds count. */
@Tag("long")
@OnEightCores
class RollingRestartTest {
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void noRequestOfAClientThatReconnectsFailsOrIsDoneTwice() {
    try (var cluster = Cluster.start("rolling", 3, "request.timeout=10s");
        var clients = new CountingClients(cluster)) {
      cluster.restartOneByOne(Map.of(), clients::awaitProgress);
      clients.check();
      assertOnlyOneNodeMayStop(cluster);
    }
  }

  private static void assertOnlyOneNodeMayStop(Cluster cluster) {
    var port = "--port=" + cluster.port(0);
    assertThat(Torc.run("ok-to-stop", "n2", "--wait", port).exit()).isZero();
    cluster.kill(2);
    var refused = Torc.run("ok-to-stop", "n2", port);
    assertThat(refused.exit()).isOne();
    assertThat(refused.out())
        .isEqualTo("n2 cannot stop: 16384 of 16384 slots would have no majority of their replicas; n3 is not up\n");
  }
}
