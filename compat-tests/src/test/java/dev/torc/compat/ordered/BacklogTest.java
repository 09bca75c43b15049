package dev.torc.compat.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Packages;
import dev.torc.compat.process.Program;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** BullMQ and Laravel each empty a backlog with one call, on three nodes with the usual limits. */
@Tag("long")
@Tag("alone")
class BacklogTest {
  private static final int JOBS = TestSize.of(1_500, 100_000);

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void eachQueueGetsRidOfItsBacklogWhileAnotherKeyIsServed() {
    Program.assumeInstalled("php", "php-cli php-redis php-illuminate-queue php-illuminate-redis");
    Requirement.check(Files.isDirectory(Packages.PROGRAMS.resolve("node_modules/bullmq")),
        "no BullMQ; run npm ci --prefix compat-tests/src/test/programs");
    try (var cluster = Cluster.start("backlog", 3, "memory=6GiB")) {
      var run = Program.run(List.of("node", Packages.PROGRAMS.resolve("backlog.js").toString(),
          Integer.toString(cluster.port(0)), Integer.toString(JOBS)), Map.of(), new byte[0], Duration.ofMinutes(19));
      assertThat(run.exit()).as(run.text()).isZero();
      assertThat(run.lines()).filteredOn(line -> line.contains(JOBS + " jobs in")).hasSize(5);
    }
  }
}
