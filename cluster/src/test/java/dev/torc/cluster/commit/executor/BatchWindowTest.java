package dev.torc.cluster.commit.executor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BatchWindowTest {
  private static final long NEAR_MICROS = 200;

  private final BatchWindow window = new BatchWindow();

  @Test
  void aLoneRequestBeginsAsSoonAsNoBatchIsOpen() {
    for (int batch = 0; batch < 100; batch++) {
      window.onOpened(NEAR_MICROS, 0);
      assertThat(window.holdsBack(24)).isTrue();
      window.onEnded();
      assertThat(window.holdsBack(1)).isFalse();
    }
  }

  @Test
  void enoughRequestsForAGoodBatchWaitForNoOther() {
    window.onOpened(NEAR_MICROS, 0);
    assertThat(window.holdsBack(31)).isTrue();
    assertThat(window.holdsBack(32)).isFalse();
  }

  @Test
  void aFarMajorityAllowsMoreOpenBatches() {
    for (int open = 1; open <= 19; open++) {
      window.onOpened(10_000, 0);
      assertThat(window.holdsBack(1)).as("beside %d batches", open).isEqualTo(open == 19);
    }
  }
}
