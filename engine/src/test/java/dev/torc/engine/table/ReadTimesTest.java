package dev.torc.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadTimesTest {
  private static final long SLOW = 200_000;
  private static final long QUICK = 3_000;

  private long nanos;
  private final ReadTimes times = new ReadTimes(() -> nanos);

  @Test
  void manySlowReadsBeginTheVerdictAndOnlyNoneEndsIt() {
    assertThat(areSlowAfter(3, SLOW, 100)).isFalse();
    assertThat(areSlowAfter(4, SLOW, 100)).isTrue();
    assertThat(areSlowAfter(1, SLOW, 100)).isTrue();
    assertThat(areSlowAfter(0, SLOW, 100)).isFalse();
  }

  @Test
  void oneLongPauseAndLargeValuesAreNoSlowDisk() {
    assertThat(areSlowAfter(1, 1_000 * SLOW, 100)).isFalse();
    assertThat(areSlowAfter(ReadTimes.SAMPLES, SLOW, 1 << 20)).isFalse();
  }

  @Test
  void theVerdictEndsWithoutReads() {
    areSlowAfter(ReadTimes.SAMPLES, SLOW, 100);

    nanos += 3_000_000_000L;
    assertThat(times.areSlow()).isFalse();
  }

  private boolean areSlowAfter(int slow, long slowNanos, int bytes) {
    for (int i = 0; i < ReadTimes.SAMPLES; i++) {
      long from = nanos;
      nanos += i < slow ? slowNanos : QUICK;
      times.onSample(from, nanos, bytes);
    }
    return times.areSlow();
  }
}
