package dev.torc.cluster.runtime.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteRateTest {
  @Test
  void aLimitHoldsAfterAnIdleHourAndForRequestsAboveIt() {
    var rate = new ByteRate(1_000);
    long bytes = 0;
    for (long now = 3_600_000; now < 3_660_000; now += 100) {
      for (; rate.hasRoom(now); bytes += 3_000) {
        rate.onBytes(3_000);
      }
    }
    assertThat(bytes).isBetween(60_000L, 63_000L);
  }

  @Test
  void aDebtEndsWithItsLimit() {
    var rate = new ByteRate(ByteRate.UNLIMITED);
    rate.limitTo(1_000);
    rate.onBytes(1_000_000);
    assertThat(rate.hasRoom(1)).isFalse();
    rate.limitTo(0);
    assertThat(rate.hasRoom(1)).isTrue();
  }
}
