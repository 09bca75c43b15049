package dev.torc.cluster.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerEstimateTest {
  private static final NodeId PEER = new NodeId(2);
  private static final long SPECULATE = 50;
  private static final long TIMEOUT = 1_000;
  private static final long MEGABYTE = 1_000_000;

  private final PeerEstimates estimates = new PeerEstimates(new NodeId(1), SPECULATE, TIMEOUT);
  private Moment now = new Moment(10_000, 1_000_000);

  PeerEstimateTest() {
    estimates.onAwake(now);
  }

  @Test
  void aHedgeWaitsForTheRoundTripAndAtMostSpeculateAfter() {
    isAway(200);
    assertThat(estimates.expectedMillis(PEER)).isBetween(200 + SPECULATE, 201 + SPECULATE);
    answer(20 * PeerEstimate.STEPS_PER_SAMPLE, 201);
    assertThat(estimates.expectedMillis(PEER)).isBetween(200 + PeerEstimates.SOONEST_MILLIS, 210L);
    answer(20 * PeerEstimate.STEPS_PER_SAMPLE, 400);
    assertThat(estimates.expectedMillis(PEER)).isBetween(200 + SPECULATE, 201 + SPECULATE);
  }

  @Test
  void oldAnswersFade() {
    answer(10 * PeerEstimate.STEPS_PER_SAMPLE, 40);
    answer(60 * PeerEstimate.STEPS_PER_SAMPLE, 0);
    assertThat(estimates.expectedMillis(PEER)).isLessThanOrEqualTo(PeerEstimates.SOONEST_MILLIS + 1);
  }

  @Test
  void aFarNodeIsSlowOnlyBeyondItsRoundTrip() {
    isAway(300);
    answer(1, 340);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    answer(1, 360);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
  }

  @Test
  void aLargeValueMakesNoNodeSlowInEitherDirection() {
    long askedAt = ask(false);
    estimates.onSending(PEER, MEGABYTE);
    pass(700);
    estimates.onBytes(PEER, now.steadyMillis());
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    estimates.onTransferred(PEER, MEGABYTE, 0, now);
    estimates.onAnswer(PEER, false, askedAt, now);
    askedAt = ask(false);
    pass(700);
    estimates.onTransferred(PEER, 0, MEGABYTE, now);
    estimates.onAnswer(PEER, false, askedAt, now);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    pass(1);
    answer(1, 700);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
  }

  @Test
  void aSilentNodeIsSlowHoweverLargeItsValues() {
    ask(false);
    estimates.onSending(PEER, 100 * MEGABYTE);
    pass(TIMEOUT / 4 + 1);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
  }

  @Test
  void aNodeThatAnswersOnlyPingsIsSlowAndNotSilent() {
    ask(false);
    pass(SPECULATE + 1);
    estimates.onBytes(PEER, now.steadyMillis());
    assertThat(estimates.isSlow(PEER, now)).isTrue();
    assertThat(estimates.silentMillis(PEER, now)).isZero();
  }

  @Test
  void silenceOutlastsItsRequestsUntilAByteArrives() {
    long askedAt = ask(false);
    pass(10);
    estimates.onGivenUp(PEER, false, askedAt, now);
    pass(90);
    assertThat(estimates.silentMillis(PEER, now)).isEqualTo(100);
    estimates.onBytes(PEER, now.steadyMillis());
    pass(100);
    assertThat(estimates.silentMillis(PEER, now)).isZero();
  }

  @Test
  void aPauseOfThePeerIsNoDistance() {
    isAway(2);
    estimates.onRoundTrip(PEER, 2_500_000);
    assertThat(estimates.roundTripMillis(PEER)).isEqualTo(4 + PeerEstimate.MAX_JITTER_MILLIS);
  }

  @Test
  void anOperationMayTakeLongerThanAStep() {
    ask(true);
    pass(TIMEOUT / 4);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    pass(1);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
  }

  @Test
  void aStepDoesNotInheritTheWaitOfAnOperation() {
    ask(true);
    pass(2 * SPECULATE);
    ask(false);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    pass(SPECULATE + 1);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
  }

  @Test
  void aNodeWithoutOpenRequestsIsNotSilent() {
    answer(1, 1);
    pass(5_000);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
    assertThat(estimates.silentMillis(PEER, now)).isZero();
  }

  @Test
  void waitsForACoreAreNoDistanceUnlessTheyLast() {
    isAway(1);
    IntStream.range(0, RoundTrip.MAX_DOUBTED).forEach(i -> pingOnFullCores(30));
    assertThat(estimates.distanceMicros(PEER)).isEqualTo(1_000);
    IntStream.range(0, 4).forEach(i -> pingOnFullCores(35));
    assertThat(estimates.distanceMicros(PEER)).isEqualTo(30_000);
    IntStream.range(0, 4).forEach(i -> pingOnFullCores(100));
    assertThat(estimates.distanceMicros(PEER)).as("no noise explains that").isEqualTo(100_000);
    pingOnFullCores(2);
    assertThat(estimates.distanceMicros(PEER)).isEqualTo(2_000);
  }

  @Test
  void aSlowNodeWithoutRequestsIsTriedAgainAfterTenSeconds() {
    answer(1, 400);
    pass(9_999);
    assertThat(estimates.isSlow(PEER, now)).isTrue();
    pass(1);
    assertThat(estimates.isSlow(PEER, now)).isFalse();
  }

  private void pingOnFullCores(long millis) {
    now = now.plus(20);
    estimates.onBusy(now);
    estimates.onRoundTrip(PEER, 1_000 * millis);
  }

  private void isAway(long millis) {
    IntStream.range(0, 64).forEach(i -> estimates.onRoundTrip(PEER, 1_000 * millis));
  }

  private long ask(boolean mayWait) {
    estimates.onAsked(PEER, mayWait, now.steadyMillis());
    return now.steadyMillis();
  }

  private void answer(int times, long millis) {
    for (int i = 0; i < times; i++) {
      long askedAt = ask(false);
      pass(millis);
      estimates.onAnswer(PEER, false, askedAt, now);
    }
  }

  private void pass(long millis) {
    for (int i = 0; i < millis; i++) {
      now = now.plus(1);
      estimates.onAwake(now);
    }
  }
}
