package dev.torc.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PaceTest {
  private static final long PLENTY = 1L << 40;

  @Test
  void slowAnswersHoldBackHeavyRequestsButNotAFewLightOnes() {
    assertThat(openAfterSlowAnswers(new Pace(Pace.SPARE), 500)).isEqualTo(Pace.LIGHT_OPEN);
    assertThat(openAfterSlowAnswers(new Pace(Pace.SPARE), 10_000)).isZero();
    assertThat(openAfterSlowAnswers(new Pace(1 << 30), 500)).as("with a configured limit").isZero();
    assertThat(openAfterSlowAnswers(new Pace(1 << 30, true), 500)).as("to catch up").isEqualTo(Pace.LIGHT_OPEN);
  }

  private static int openAfterSlowAnswers(Pace slowed, int bytes) {
    for (int i = 0; i < 50; i++) {
      slowed.onAsked();
      slowed.onBytes(bytes);
      slowed.onAnswered(i == 0 ? 1 : 200, false, 0);
    }
    int open = 0;
    for (; slowed.isCalm(0); open++) {
      slowed.onAsked();
    }
    return open;
  }

  @Test
  void quickAnswersRaiseTheNumberOfOpenRequests() {
    var pace = new Pace(PLENTY);
    int first = burst(pace, 0, 1);
    int later = first;
    for (int i = 1; i < 200; i++) {
      later = burst(pace, 10L * i, 1);
    }
    assertThat(first).isEqualTo(Pace.FIRST);
    assertThat(later).isEqualTo(DelayWindow.LARGEST);
  }

  @Test
  void aSlowAnswerCausesAPauseAndHalvesTheOpenRequests() {
    var pace = new Pace(PLENTY);
    long now = 0;
    for (; now < 2_000; now += 10) {
      burst(pace, now, 1);
    }
    pace.onAsked();
    pace.onAnswered(50, false, now);
    assertThat(pace.mayAsk(now + 99)).isFalse();
    assertThat(burst(pace, now + 100, 1)).isEqualTo(DelayWindow.LARGEST / 2);
  }

  @Test
  void whatIsLostHalvesItDownToOne() {
    var pace = new Pace(PLENTY);
    for (int i = 0; i < 20; i++) {
      pace.onAsked();
      pace.onAnswered(1, true, 0);
    }
    assertThat(burst(pace, 10_000, 1)).isEqualTo(1);
  }

  @Test
  void bytesPerSecondAreBounded() {
    var pace = new Pace(1_000);
    bytesInAMinute(pace, 0);
    assertThat(bytesInAMinute(pace, 60_000)).isBetween(59_000L, 61_000L);
  }

  @Test
  void aStartIsSlowAndSoIsOneAfterALongRest() {
    var pace = new Pace(1_000);
    long starting = bytesInAMinute(pace, 0);
    assertThat(starting).isBetween(56_000L, 58_500L);
    bytesInAMinute(pace, 60_000);
    assertThat(bytesInAMinute(pace, 200_000)).isEqualTo(starting);
  }

  @Test
  void inAHurryMoreBytesMayGo() {
    var pace = new Pace(1_000);
    bytesInAMinute(pace, 0);
    pace.hurry(true);
    assertThat(bytesInAMinute(pace, 60_000)).isBetween(Pace.HURRY * 59_000L, Pace.HURRY * 61_000L);
    pace.hurry(false);
    assertThat(bytesInAMinute(pace, 120_000)).isLessThan(61_000L);
  }

  @Test
  void theSpareRateFallsWithSlowAnswersAndAnOperatorsLimitReplacesIt() {
    var pace = new Pace(Pace.SPARE);
    for (long now = 0; now < 10_000; now += 10) {
      burst(pace, now, 1);
      pace.onBytes((long) pace.bytesPerSecond(now) / 50);
    }
    assertThat(pace.bytesPerSecond(10_000)).isGreaterThan(4 * SpareRate.LEAST);
    for (long now = 10_000; now <= 20_000; now += 100) {
      burst(pace, now, 1);
      pace.onAsked();
      pace.onAnswered(50, false, now);
    }

    assertThat(pace.bytesPerSecond(20_000)).isEqualTo(SpareRate.LEAST);
    pace.limitTo(100 << 20);
    assertThat(pace.bytesPerSecond(20_000)).isEqualTo(100 << 20);
  }

  private static long bytesInAMinute(Pace pace, long from) {
    long bytes = 0;
    for (long now = from; now < from + 60_000; now += 10) {
      while (pace.mayAsk(now)) {
        pace.onAsked();
        pace.onBytes(100);
        pace.onAnswered(1, false, now);
        bytes += 100;
      }
    }
    return bytes;
  }

  /** Sends as many requests as allowed, then answers all. */
  private static int burst(Pace pace, long now, long tookMillis) {
    int asked = 0;
    for (; pace.mayAsk(now); asked++) {
      pace.onAsked();
    }
    for (int i = 0; i < asked; i++) {
      pace.onAnswered(tookMillis, false, now);
    }
    return asked;
  }
}
