package dev.torc.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PeerEstimateTest {
  private static final long NEVER_SLOW = Long.MAX_VALUE / 4;
  private final PeerEstimate latency = new PeerEstimate(1);
  private long now;

  @Test
  void aBucketIsAtMostAQuarterTooHigh() {
    for (long millis = 0; millis < 100_000; millis++) {
      long greatest = PeerEstimate.greatestOf(PeerEstimate.bucketOf(millis));
      assertThat(greatest).isBetween(millis, millis + millis / 4);
      assertThat(PeerEstimate.bucketOf(greatest)).isEqualTo(PeerEstimate.bucketOf(millis));
      assertThat(PeerEstimate.bucketOf(greatest + 1)).isEqualTo(PeerEstimate.bucketOf(millis) + 1);
    }
  }

  @Test
  void theLongestTimeIsInTheLastBucket() {
    assertThat(PeerEstimate.bucketOf(Long.MAX_VALUE)).isEqualTo(63);
    assertThat(PeerEstimate.bucketOf(-1)).isZero();
  }

  @Test
  void aFewAnswersGiveNoP99() {
    answer(PeerEstimate.ENOUGH - 1, 3);
    assertThat(latency.p99Millis()).isEqualTo(-1);
    answer(1, 3);
    assertThat(latency.p99Millis()).isEqualTo(3);
  }

  @Test
  void oneSlowAnswerInAHundredDoesNotRaiseTheP99() {
    for (int i = 0; i < 4; i++) {
      answer(99, 3);
      answer(1, 500);
    }
    assertThat(latency.p99Millis()).isEqualTo(3);
    answer(20, 500);
    assertThat(latency.p99Millis()).isEqualTo(511);
  }

  @Test
  void oldAnswersFade() {
    answer(PeerEstimate.WINDOW, 500);
    answer(20 * PeerEstimate.WINDOW, 3);
    assertThat(latency.p99Millis()).isEqualTo(3);
  }

  @Test
  void anOperationMayTakeLongerThanAStep() {
    latency.onAsked(true, now);
    assertThat(latency.isSlow(0, 50, 250, now + 250)).isFalse();
    assertThat(latency.isSlow(0, 50, 250, now + 251)).isTrue();
    latency.onAsked(false, now);
    assertThat(latency.isSlow(0, 50, 250, now + 51)).isTrue();
  }

  @Test
  void aNodeWithoutOpenRequestsIsNotSilent() {
    latency.onAsked(false, now);
    latency.onAnswer(false, 1, 50, now + 1);
    assertThat(latency.isSlow(0, 50, 250, now + 1_000_000)).isFalse();
  }

  @Test
  void aSlowNodeWithoutRequestsIsTriedAgainAfterTenSeconds() {
    latency.onAsked(false, now);
    latency.onAnswer(false, 400, 50, now + 400);
    assertThat(latency.isSlow(0, 50, 250, now + 10_399)).isTrue();
    assertThat(latency.isSlow(0, 50, 250, now + 10_400)).isFalse();
  }

  private void answer(int times, long millis) {
    for (int i = 0; i < times; i++) {
      latency.onAsked(false, now);
      now += millis;
      latency.onAnswer(false, millis, NEVER_SLOW, now);
    }
  }
}
