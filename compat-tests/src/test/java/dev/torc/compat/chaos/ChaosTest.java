package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.compat.history.Outcomes;
import dev.torc.compat.process.OnEightCores;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Five nodes with real clients go through all faults that one machine can produce. In the end every acknowledged write
 * must be there. The run lasts {@code -Dchaos.minutes=}. With an even seed the node whose power is cut syncs once a
 * second, with an odd seed it syncs always. Without {@code -Dchaos.seed=} the short size has a fixed even seed, and the
 * full size a new seed of each kind. The faults and the outcomes are in target/reliability-SEED.md.
 */
@Tag("alone")
@Tag("system")
@OnEightCores
class ChaosTest {
  private static final long ALWAYS_THE_SAME = 20261130;
  private static final Duration TIME = Duration.ofSeconds(Math.round(60 * Double.parseDouble(
      System.getProperty("chaos.minutes", TestSize.of("1", "20")))));
  /** At least one request in three must have succeeded. */
  private static final int WORTH_JUDGING = 3;

  @ParameterizedTest
  @MethodSource("seeds")
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void whatWasAcknowledgedIsThereInTheEnd(long seed) throws IOException {
    System.out.println("chaos: -Dchaos.seed=" + seed);
    var random = new Random(seed);
    boolean losesLastSecond = seed % 2 == 0;
    try (var stage = Stage.open(random, losesLastSecond, "request.timeout=1000 ms", "antientropy.interval=1 s")) {
      var outcomes = new Outcomes();
      var mayhem = new Mayhem(stage, random);
      var loads = Loads.start(stage, random, outcomes);
      try (loads) {
        mayhem.run(TIME);
        stage.awaitSettled();
        stage.cluster().awaitAllUp();
      }
      var convergence = Convergence.await(stage, loads);
      new ReliabilityReport(seed, TIME, mayhem, outcomes, convergence).write();
      assertThat(loads.failures()).as("seed %d", seed).isEmpty();
      assertWorthJudging(stage, mayhem, loads, outcomes);
      assertThat(loads.versioned().violations(stage.powerCuts(), convergence::copies)).as("seed %d", seed).isEmpty();
      assertThat(convergence.differing()).as("seed %d: keys whose replicas differ", seed).isEmpty();
      loads.readStrongKeys();
      loads.strong().assertLinearizable();
      loads.assertBusinessesKept();
      loads.plain().forEach(writer -> assertKept(writer, convergence));
    }
  }

  // .ci/long also runs: chaos.seed=20261131
  static LongStream seeds() {
    String text = System.getProperty("chaos.seed", TestSize.of("", "drawn"));
    if (!text.isEmpty() && !text.equals("drawn")) {
      return LongStream.of(Long.parseLong(text));
    }
    long first = text.isEmpty() ? ALWAYS_THE_SAME : System.currentTimeMillis() / 1000;
    return TestSize.of(LongStream.of(first), LongStream.of(first, first + 1));
  }

  /** A run without any success, or without any fault, would pass all checks. */
  private static void assertWorthJudging(Stage stage, Mayhem mayhem, Loads loads, Outcomes outcomes) {
    assertThat(loads.kinds()).allSatisfy(kind -> assertThat(outcomes.succeeded(kind)).as(kind).isPositive());
    assertThat(outcomes.succeeded()).isGreaterThan(outcomes.asked() / WORTH_JUDGING);
    if (stage.losesLastSecond() && mayhem.done().containsKey(FaultKind.POWER_CUT)) {
      assertThat(stage.lostBytes()).as("what the power cuts took").isPositive();
    }
    if (mayhem.longFaults() > 0) {
      assertThat(mayhem.foundDown()).as("how often a node was found down").isPositive();
    }
  }

  private static void assertKept(PlainWriter writer, Convergence convergence) {
    assertThat(writer.history().keys()).isNotEmpty();
    writer.history().keys().forEach(key -> {
      assertThat(convergence.copies(key)).as(key).isNotEmpty();
      convergence.copies(key)
          .forEach(
              copy -> writer.history().kept(key, copy.siblings().values().stream().flatMap(Optional::stream).toList()));
    });
    assertThat(writer.history().violations()).isEmpty();
    writer.goOnInCalm();
    assertThat(writer.history().violations()).isEmpty();
    assertThat(writer.history().judgedInCalm()).isPositive();
  }
}
