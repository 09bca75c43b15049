package dev.torc.compat.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.process.Ports;
import dev.torc.compat.process.Program;
import dev.torc.compat.process.Torc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One application on three nodes. Its requests may fail or be slow, but no result may be wrong. */
@Tag("system")
@Tag("alone")
@Tag("long")
class SteadyTest {
  private static final List<String> EVENTS = List.of("backup", "kill", "absence", "restart", "join", "leave",
      "backlog");

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void allResultsAreCorrectThroughAllEvents() throws Exception {
    Program.assumeInstalled("redis-server", "redis-server");
    // Each event waits for the one before it.
    String events = EVENTS.stream().map(event -> event + "@3").collect(Collectors.joining(","));
    try (var run = SteadyRun.start("--servers torc3 --minutes 3 --absence 2 --journal journal --events " + events
        + " --port-base " + Ports.base(4) + " --interval " + TestSize.of(5, 60) + " --ttl " + TestSize.of(10, 60)
        + " --load " + TestSize.of(20, 100) + " --backlog " + TestSize.of(5_000, 200_000))) {
      var ended = run.awaitEnd();

      assertThat(ended.exit()).as(ended.text()).isZero();
      assertThat(ended.out()).doesNotContain("Not available");
      for (String event : EVENTS) {
        assertThat(run.read("journal")).containsPattern("\"type\":\"end\".*\"event\":\"" + event);
      }
      assertThat(run.read("journal")).containsPattern("\"checked\":\\d{4,},.*\"wrong\":0");
      assertThat(run.read("steady.svg")).contains(EVENTS);
      assertThat(Torc.runningIn(run.directory())).isEmpty();
    }
  }
}
