package dev.torc.cluster.membership.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.network.message.Fitness;
import java.util.List;
import org.junit.jupiter.api.Test;

class SaturationTest {
  private Saturation saturation = new Saturation(1);

  @Test
  void aNodeUsesFurtherExecutorsOnlyWhileThePresentOnesAreSaturated() {
    saturation = new Saturation(3);
    assertThat(executorsAfter(60, 0.7)).isEqualTo(1);
    assertThat(executorsAfter(1, 0.9)).isEqualTo(2);
    assertThat(executorsAfter(60, 0.4)).isEqualTo(2);
    assertThat(executorsAfter(1, 0.9)).isEqualTo(3);
    assertThat(executorsAfter(60, 0.1)).isEqualTo(1);
  }

  private int executorsAfter(int seconds, double busy) {
    assertThat(quartersAfter(seconds, busy, 9L, 9L, 9L, 9L)).isEqualTo(Fitness.ALL_QUARTERS);
    return saturation.executors();
  }

  @Test
  void aSaturatedExecutorLeavesUpToTwoQuartersToTheNextReplica() {
    assertThat(quartersAfter(Saturation.SATURATED_SECONDS - 1, 0.9, 9L, 9L, 9L, 9L)).isEqualTo(4);
    assertThat(quartersAfter(1, 0.9, 9L, 9L, 9L, 9L)).isEqualTo(3);
    assertThat(quartersAfter(60, 0.9, 9L, 9L, 9L, 0L)).isEqualTo(2);
  }

  @Test
  void theAnchorOfOneQueueStays() {
    assertThat(quartersAfter(60, 1, 0L, 0L, 1L, 99L)).isEqualTo(4);
    assertThat(quartersAfter(60, 1, 99L, 0L, 0L, 1L)).isEqualTo(4);
  }

  @Test
  void theQuartersReturnOnlyWhenThereIsRoomForThem() {
    quartersAfter(60, 0.9, 9L, 9L, 9L, 9L);
    assertThat(quartersAfter(60, 0.6, 9L, 9L, 0L, 0L)).isEqualTo(2);
    assertThat(quartersAfter(Saturation.CALM_SECONDS, 0.3, 9L, 9L, 0L, 0L)).isEqualTo(3);
    assertThat(quartersAfter(60, 0, 0L, 0L, 0L, 0L)).isEqualTo(4);
  }

  private int quartersAfter(int seconds, double busy, Long... requests) {
    for (int i = 0; i < seconds; i++) {
      saturation.onSecond(busy, List.of(requests));
    }
    return saturation.limit(Fitness.FIT).quarters();
  }
}
