package dev.torc.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotsAtOnceTest {
  @ParameterizedTest
  @CsvSource({"16, 200, 64", "256, 200, 1024", "4096, 200, 4096", "16, 2000, 32", "256, 2000, 256", "1024, 2000, 1024",
      "4096, 5000, 256", "256, 5000, 256", "256, 11000, 128", "1, 11000, 1"})
  void onlySlotsThatAreAlmostEmptyMoveInThousands(int slots, long tookMillis, int next) {
    assertThat(MoveWatch.slotsAfter(slots, tookMillis)).isEqualTo(next);
  }
}
