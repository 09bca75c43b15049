package dev.torc.verticles.client.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DurationsTest {
  @Test
  void aPercentileIsNeverBelowTheTimeAndAtMostAQuarterAbove() {
    for (long micros = 1; micros < 100_000_000; micros += micros / 7 + 1) {
      var durations = new Durations();
      durations.add(1_000 * micros);
      assertThat(durations.percentileMicros(50)).isBetween(micros, micros + micros / 4);
    }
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
