package dev.torc.compat.availability;

import dev.torc.compat.client.CountingClients;
import dev.torc.compat.process.Cluster;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All nodes are restarted one after another, while clients of several kinds count. */
@Tag("system")
class RollingRestartTest {
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void noRequestOfAClientThatReconnectsFailsOrIsDoneTwice() {
    try (var cluster = Cluster.start("rolling", 3, "request.timeout=10s");
        var clients = new CountingClients(cluster)) {
      cluster.restartOneByOne(Map.of(), clients::awaitProgress);
      clients.check();
    }
  }
}
