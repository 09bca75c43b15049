package dev.torc.cluster.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalHealthTest {
  private final LocalHealth health = new LocalHealth(2_000);

  @ParameterizedTest
  @CsvSource({"1, 500, 500, 0", "500, 1, 1, 0", "500, 500, 1, 0", "50, 50, 50, 0", "100, 500, 200, 200"})
  void onlyADelayOfAllGivesSlack(long ownMillis, long oneMillis, long otherMillis, long slackMillis) {
    LongStream.range(0, 5).forEach(round -> answer(ownMillis, oneMillis, otherMillis, 500 * round));
    assertThat(health.slackMillis()).isEqualTo(slackMillis);
  }

  @Test
  void theAnswersAfterOnePauseGiveNoSlack() {
    LongStream.range(0, 5).forEach(millis -> answer(600, 600, 600, millis));
    assertThat(health.slackMillis()).isZero();
  }

  @Test
  void starvationIsRememberedForHalfAMinute() {
    assertThat(health.wasStarved()).isFalse();
    answer(100, 100, 100, -100);
    answer(100, 100, 100, 0);
    LongStream.range(0, 300).forEach(tick -> health.onTime(100 * tick));
    assertThat(health.slackMillis()).isZero();
    assertThat(health.wasStarved()).isTrue();
    health.onTime(40_000);
    assertThat(health.wasStarved()).isFalse();
  }

  @Test
  void theSlackLeavesHalfOfTheTimeoutAndEndsWithinTenSeconds() {
    answer(5_000, 5_000, 5_000, -5_000);
    answer(5_000, 5_000, 5_000, 0);
    assertThat(health.slackMillis()).isEqualTo(1_000);
    LongStream.range(0, 100).forEach(tick -> health.onTime(100 * tick));
    assertThat(health.slackMillis()).isZero();
  }

  private void answer(long ownMillis, long oneMillis, long otherMillis, long nowMillis) {
    health.onOwnStep(ownMillis, nowMillis);
    health.onPeerStep(new NodeId(1), oneMillis, nowMillis);
    health.onPeerStep(new NodeId(2), otherMillis, nowMillis);
  }
}
