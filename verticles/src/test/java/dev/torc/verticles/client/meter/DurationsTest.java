package dev.torc.verticles.client.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DurationsTest {
  @Test
  void aPercentileIsNeverBelowTheTimeAndAtMostASixteenthAbove() {
    for (long micros = 1; micros < 100_000_000; micros += micros / 7 + 1) {
      var durations = new Durations();
      durations.add(1_000 * micros);
      assertThat(durations.percentileMicros(50)).isBetween(micros, micros + micros / 16);
    }
  }

  @Test
  void theCallsOfAllThreadsCountAlsoWhileTheyAreReadAndReset() {
    var durations = new Durations();
    try (var threads = Executors.newFixedThreadPool(20)) {
      for (int thread = 0; thread < 20; thread++) {
        threads.execute(() -> LongStream.range(0, 1_000).forEach(call -> durations.add(7_000)));
        durations.reset();
        assertThat(durations.percentileMicros(99)).isIn(0L, 7L);
      }
    }
    durations.reset();
    var calls = new TreeMap<Long, Long>();
    durations.addTo(calls);
    assertThat(calls).isEqualTo(Map.of(7L, 20_000L));
    assertThat(durations.byDoublings()).isEmpty();
  }

  @Test
  void theHistogramCountsTheCallsUpToEachPowerOfTwoSinceTheReset() {
    var durations = new Durations();
    durations.add(Long.MAX_VALUE);
    durations.reset();
    LongStream.of(0, 1, 3, 4, 1_000, 1_024, 1_025).forEach(micros -> durations.add(1_000 * micros));
    assertThat(durations.byDoublings()).isEqualTo(Map.of(1L, 2L, 4L, 4L, 1_024L, 6L, 2_048L, 7L));
    assertThat(durations.percentileMicros(50)).isEqualTo(4);
  }
}
