package dev.torc.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CoreShortageTest {
  private static final long RAN = CoreShortage.LEAST_RAN_NANOS;

  private final CoreShortage cores = new CoreShortage();
  private long ranNanos;
  private long waitedNanos;

  @Test
  void theShortageBeginsAtHalfAndEndsBelowAQuarter() {
    assertThat(isShortAfter(RAN, RAN / 3)).isFalse();
    assertThat(isShortAfter(RAN, RAN / 2)).isTrue();
    assertThat(isShortAfter(RAN, RAN / 3)).isTrue();
    assertThat(isShortAfter(RAN, RAN / 5)).isFalse();
  }

  @Test
  void aShortRunCountsTowardsTheNextVerdict() {
    assertThat(isShortAfter(RAN / 2, RAN)).isFalse();
    assertThat(isShortAfter(RAN / 2, 0)).isTrue();
  }

  @Test
  void aSystemWithoutTheseTimesHasNoShortage() {
    cores.onTimes(-1, 0);
    assertThat(cores.isShort() || isShortAfter(10 * RAN, 0)).isFalse();
  }

  private boolean isShortAfter(long ran, long waited) {
    ranNanos += ran;
    waitedNanos += waited;
    cores.onTimes(ranNanos, waitedNanos);
    return cores.isShort();
  }
}
