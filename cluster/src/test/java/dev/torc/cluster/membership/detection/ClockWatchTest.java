package dev.torc.cluster.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.detection.ClockWatch.Judgement;
import dev.torc.cluster.network.message.MemberDigest;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockWatchTest {
  private static final long NOW = 1_700_000_000_000L;
  private final ClockWatch watch = new ClockWatch(5_000, new OwnPauses());

  @Test
  void aClockFarFromTheMedianOfItsPeersIsWrong() {
    hear(1, 60_000);
    hear(2, 60_100);
    hear(3, 0);
    assertThat(watch.review(peer -> true)).contains(new Judgement(false, 60_000));
    assertThat(watch.review(peer -> true)).as("reported once").isEmpty();
    hear(1, 4_000);
    hear(2, -4_000);
    assertThat(watch.review(peer -> true)).contains(new Judgement(true, 0));
  }

  @Test
  void onePeerWithAWrongClockDoesNotMakeThisClockWrong() {
    hear(1, 3_600_000);
    hear(2, 10);
    assertThat(watch.review(peer -> true)).isEmpty();
    hear(3, -10);
    assertThat(watch.review(peer -> true)).isEmpty();
  }

  @Test
  void ofTwoNodesNeitherJudgesItsClock() {
    hear(1, 3_600_000);
    assertThat(watch.review(peer -> true)).isEmpty();
  }

  @Test
  void theClockOfAPeerThatIsDownDoesNotCount() {
    hear(1, 60_000);
    hear(2, 60_000);
    assertThat(watch.review(peer -> peer.value() == 1)).isEmpty();
  }

  @Test
  void aPeerIsJudgedAsItJudgesItself() {
    hear(2, 20_000);
    assertThat(watch.wrongPeers()).as("of two nodes neither is right").isEmpty();
    hear(3, 100);
    assertThat(watch.wrongPeers()).containsExactly(new NodeId(2));
    hear(3, 20_000);
    assertThat(watch.wrongPeers()).as("this clock is the wrong one").isEmpty();
  }

  @Test
  void aDifferenceThatIsNotRenewedStopsCounting() {
    hear(1, 60_000);
    hear(2, 60_000);
    assertThat(watch.review(peer -> true)).contains(new Judgement(false, 60_000));
    for (int round = 1; round <= 6; round++) {
      watch.onRound(heartbeat(round), new Moment(0, NOW));
    }
    assertThat(watch.review(peer -> true)).contains(new Judgement(true, 0));
  }

  @Test
  void peersCountAsBehindOnlyWithAnEchoOfARecentHeartbeat() {
    var now = new Moment(7_000, NOW + 7_000);
    watch.onRound(heartbeat(1), new Moment(0, NOW));
    watch.onRound(heartbeat(2), now);
    for (int peer = 1; peer <= 2; peer++) {
      watch.observe(new NodeId(peer), NOW + 1_048, List.of(heartbeat(1)), now, 0);
    }
    assertThat(watch.review(peer -> true)).as("the messages may have waited").isEmpty();
    for (int peer = 1; peer <= 2; peer++) {
      watch.observe(new NodeId(peer), NOW + 1_048, List.of(heartbeat(2)), now, 0);
    }
    assertThat(watch.review(peer -> true)).contains(new Judgement(false, -5_952));
  }

  @Test
  void afterAConfirmationAJumpIsCheckedAtOnceAndADriftAfterThirtyRounds() {
    var start = new Moment(0, NOW);
    var drifted = new Moment(0, NOW + 300);
    assertThat(watch.needsSamples(start)).isTrue();
    watch.observe(new NodeId(1), NOW, List.of(), start, 0);
    watch.confirm(List.of(new NodeId(1)), start);
    assertThat(watch.needsSamples(new Moment(0, NOW + 500))).isTrue();
    assertThat(watch.needsSamples(new Moment(0, NOW - 500))).isTrue();
    for (int round = 1; round <= 30; round++) {
      assertThat(watch.needsSamples(drifted)).isFalse();
      watch.onRound(heartbeat(round), start);
    }
    assertThat(watch.needsSamples(drifted)).isTrue();
    assertThat(watch.needsSamples(start)).isFalse();
  }

  private static MemberDigest heartbeat(long number) {
    return new MemberDigest(new NodeId(9), 1, 1, number);
  }

  private void hear(long peer, long aheadMillis) {
    watch.observe(new NodeId(peer), NOW + aheadMillis, NOW, 0);
  }
}
