package dev.torc.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.client.TorcConnection;
import dev.torc.client.TorcOptions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Waits for conditions. The timeout of the test ends a wait for one that never holds. */
final class Waiting {
  /** A machine under full load may be slower than the default allows. */
  static final TorcOptions PATIENT = TorcOptions.defaults().withTimeout(Duration.ofSeconds(50));

  private Waiting() {}

  static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).as("the test has timed out").isFalse();
      LockSupport.parkNanos(10_000_000);
    }
  }

  /** How often the clients of this node have sent a command. */
  static long calls(TorcCluster cluster, int node, String command) {
    var connection = TorcConnection.open(cluster.vertx(), cluster.node(node).address(), PATIENT).await();
    var figures = connection.send("INFO", "commandstats").eventually(connection::close).await().asText();
    return Pattern.compile("cmdstat_" + command + ":calls=(\\d+)").matcher(figures).results()
        .mapToLong(found -> Long.parseLong(found.group(1))).sum();
  }
}
