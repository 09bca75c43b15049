package dev.torc.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.TestSize;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.sim.kernel.Seeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs whole clusters, each on one thread. {@code -Dsim.seeds=N} runs N seeds instead of 30, {@code -Dsim.from=N}
 * starts with seed N, and {@code -Dsim.seed=N} runs one seed and prints its trace.
 */
public class SimulationTest {
  private static final int MOST_FAILURES = 5;
  /** After so many seeds, a long run prints how far it is. */
  private static final int PROGRESS_SEEDS = 500;

  @Test
  @Tag("system")
  void nothingThatWasPromisedIsBrokenUnderAnySeed() {
    if (Long.getLong("sim.seed") instanceof Long seed) {
      var result = Simulation.run(seed, true);
      result.trace().forEach(System.out::println);
      assertThat(result.broken()).as(result.message()).isEmpty();
      return;
    }
    var failures = new ArrayList<String>();
    long requests = 0;
    long succeeded = 0;
    long strong = 0;
    long strongSucceeded = 0;
    var announced = new EnumMap<Effect.Event, Integer>(Effect.Event.class);
    for (var result : runAll(Seeds.of(TestSize.of(30, 60)))) {
      requests += result.requests();
      succeeded += result.succeeded();
      strong += result.strong();
      strongSucceeded += result.strongSucceeded();
      result.announced().forEach((event, count) -> announced.merge(event, count, Integer::sum));
      if (!result.broken().isEmpty()) {
        failures.add(result.message());
      }
    }
    assertThat(failures).as(String.join("\n\n", failures)).isEmpty();
    assertThat(succeeded).as("of " + requests + " requests, many succeed, although nodes fail, leave and join")
        .isGreaterThan(requests * 2 / 5);
    assertThat(strongSucceeded).as("of " + strong + " strong operations, many succeed")
        .isGreaterThan(strong * 2 / 5);
    var expected = EnumSet.allOf(Effect.Event.class);
    expected.remove(Effect.Event.REPAIRED_BY_COMPARISON);
    // This workload has no long request, and no command that merges for want of a majority.
    expected.removeAll(EnumSet.of(Effect.Event.SCRIPT_ASIDE, Effect.Event.SCRIPT_STOPPED, Effect.Event.SCRIPT_OVERDUE,
        Effect.Event.COMMAND_ASIDE, Effect.Event.MERGED_WITHOUT_MAJORITY));
    assertThat(announced).as("events that must occur; background tasks have their own tests")
        .containsKeys(expected.toArray(Effect.Event[]::new));
  }

  /** This is the share of the simulation that runs without the profile {@code system}. */
  @Test
  void theFirstSeedsBreakNothingAndRunTheSameWayTwice() {
    LongStream.rangeClosed(1, TestSize.of(2, 10)).parallel().forEach(seed -> {
      var first = Simulation.run(seed, true);
      var second = Simulation.run(seed, true);
      assertThat(first.broken()).as(first.message()).isEmpty();
      assertThat(second.trace().hashCode()).isEqualTo(first.trace().hashCode());
      assertThat(second.events()).isEqualTo(first.events());
    });
  }

  /**
   * Runs each seed on one thread, and as many seeds at once as there are cores. The results have the order of the
   * seeds. After {@link #MOST_FAILURES} failures no further seed starts.
   */
  private static List<Simulation.Result> runAll(LongStream seeds) {
    var failed = new AtomicInteger();
    var done = new AtomicInteger();
    try (var workers = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      var runs = seeds
          .mapToObj(seed -> workers.submit(() -> failed.get() < MOST_FAILURES ? run(seed, failed, done) : null))
          .toList();
      return runs.stream().map(SimulationTest::done).filter(Objects::nonNull).toList();
    }
  }

  /** Prints a failure at once, because a long run ends hours later. */
  private static Simulation.Result run(long seed, AtomicInteger failed, AtomicInteger done) {
    var result = Simulation.run(seed, false);
    if (!result.broken().isEmpty()) {
      failed.incrementAndGet();
      System.out.println(result.message());
    }
    int count = done.incrementAndGet();
    if (count % PROGRESS_SEEDS == 0) {
      System.out.println(count + " seeds done, " + failed + " failed");
    }
    return result;
  }

  private static Simulation.Result done(Future<Simulation.Result> run) {
    try {
      return run.get();
    } catch (InterruptedException | ExecutionException cause) {
      throw new IllegalStateException(cause);
    }
  }
}
