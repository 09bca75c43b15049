package dev.torc.cluster.commit.executor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.time.Pulse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchWindowTest {
  private static final long NEAR_MICROS = 200;

  private final BatchWindow window = new BatchWindow();
  private long lingerMillis;
  private Pulse.Task endOfLinger = () -> {};

  @BeforeEach
  void setTimer() {
    window.setTimer((millis, task) -> {
      lingerMillis = millis;
      endOfLinger = task;
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 7, 24})
  void aRoundBeginsAsSoonAsAllClientsAreBack(int clients) {
    commitOften(30, NEAR_MICROS, 3);
    commitOften(clients, NEAR_MICROS, 3);
    assertThat(window.holdsBack(clients)).isFalse();
    assertThat(window.holdsBack(clients - 1)).isEqualTo(clients > 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 500})
  void aLingerIsShortAndFollowsTheTimeOfItsBatch(long tookMillis) {
    commitOften(4, NEAR_MICROS, tookMillis);
    assertThat(lingerMillis).isEqualTo(Math.min(5 * tookMillis, BatchWindow.MAX_LINGER_MILLIS));
    endOfLinger.run();
    assertThat(window.holdsBack(1)).isFalse();
  }

  @Test
  void fewClientsCauseNoLinger() {
    for (int batch = 0; batch < 100; batch++) {
      commit(batch % 4 == 0 ? 3 : 1, NEAR_MICROS, 3);
      assertThat(window.holdsBack(1)).isFalse();
    }
  }

  @Test
  void aSmallBatchWaitsForTheClientsOfEarlierOnes() {
    commit(5, NEAR_MICROS, 3);
    commit(1, NEAR_MICROS, 3);
    assertThat(window.holdsBack(4)).isTrue();
    assertThat(window.holdsBack(5)).isFalse();
  }

  @Test
  void aLoneClientSoonWaitsForNoOther() {
    commitOften(24, NEAR_MICROS, 3);
    for (int batch = 0; batch < 20; batch++) {
      commit(1, NEAR_MICROS, 3);
    }
    assertThat(window.holdsBack(1)).isFalse();
  }

  @Test
  void theRoundTripToFarReplicasAddsNothing() {
    commitOften(3, 2_000, 5);
    assertThat(lingerMillis).isZero();
    commitOften(24, 2_000, 5);
    assertThat(lingerMillis).isOne();
  }

  private void commitOften(int requests, long majorityMicros, long tookMillis) {
    for (int batch = 0; batch < 200; batch++) {
      commit(requests, majorityMicros, tookMillis);
    }
  }

  private void commit(int requests, long majorityMicros, long tookMillis) {
    window.onOpened(majorityMicros, 0);
    window.onEnded();
    window.onCommitted(requests, tookMillis);
  }
}
