package dev.torc.cluster.membership.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotsAtOnceTest {
  @ParameterizedTest
  @CsvSource({"16, 16, 200, 256", "256, 256, 1000, 2048", "256, 256, 1900, 1024", "4096, 4096, 200, 4096",
      "1024, 3, 200, 256",
      "16, 16, 3000, 32",
      "4096, 1000, 3000, 2000", "4096, 100, 3000, 256", "64, 64, 5000, 64", "256, 256, 11000, 128", "1, 1, 11000, 1"})
  void onlySlotsThatNeedAFewSecondsTogetherMoveInThousands(int slots, int ended, long tookMillis, int next) {
    assertThat(MoveWatch.slotsAfter(slots, ended, tookMillis)).isEqualTo(next);
  }
}
