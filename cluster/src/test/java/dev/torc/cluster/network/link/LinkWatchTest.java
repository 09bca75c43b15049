package dev.torc.cluster.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.link.LinkWatch.Action;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkWatchTest {
  private static final NodeId PEER = new NodeId(2);
  private static final long TICK_MILLIS = 10;

  private final PeerEstimates estimates = new PeerEstimates(new NodeId(1), 50, 2_000);
  private final LinkWatch watch = new LinkWatch(PEER, estimates, 0);
  private long millis;

  /** The actions of the ticks within this time. */
  private List<Action> pass(long forMillis) {
    var actions = new ArrayList<Action>();
    for (long end = millis + forMillis; millis < end;) {
      millis += TICK_MILLIS;
      actions.add(watch.onTick(1_000 * millis, new Moment(millis, millis)));
    }
    return actions.stream().filter(action -> action != Action.NONE).toList();
  }

  @Test
  void anIdleLinkCarriesOnePingASecond() {
    for (int second = 0; second < 5; second++) {
      assertThat(pass(310)).containsExactly(Action.PING);
      watch.onPong(1_000 * millis);
      assertThat(pass(690)).isEmpty();
    }
    assertThat(estimates.distanceMicros(PEER)).isEqualTo(300_000);
  }

  @Test
  void aLinkIsDeadThreeSecondsAfterAPingWithoutAByte() {
    pass(TICK_MILLIS);
    watch.onPong(1_000 * millis);
    assertThat(pass(1_000 + 400)).containsExactly(Action.PING);
    assertThat(watch.isSilent()).isFalse();
    assertThat(pass(2_600)).isEmpty();
    assertThat(watch.isSilent()).isTrue();
    assertThat(pass(TICK_MILLIS)).containsExactly(Action.CLOSE);
  }

  @Test
  void aPeerThatSendsBytesIsNotSilentWhileItsPongIsLate() {
    pass(TICK_MILLIS);
    for (int i = 0; i < 100; i++) {
      assertThat(pass(200)).isEmpty();
      assertThat(watch.isSilent()).isFalse();
      watch.onBytes(1_000 * millis);
    }
  }

  @Test
  void aWaitForBytesCountsAsTheLatestRoundTripUntilThePong() {
    pass(TICK_MILLIS);
    watch.onPong(1_000 * millis);
    estimates.onAsked(PEER, false, millis);
    assertThat(pass(150)).containsExactly(Action.PING);

    watch.onBytes(1_000 * millis);
    assertThat(estimates.latestMillis(PEER, new Moment(millis, millis))).isEqualTo(150);
    watch.onPong(1_000 * millis);
    assertThat(estimates.latestMillis(PEER, new Moment(millis, millis))).isEqualTo(150 - LinkWatch.PROBE_AFTER_MILLIS);
  }

  @Test
  void aPauseOfThisNodeIsNeitherSilenceNorARoundTrip() {
    pass(TICK_MILLIS);
    millis += 60_000;
    assertThat(pass(100)).isEmpty();
    watch.onPong(1_000 * millis);
    assertThat(pass(TICK_MILLIS)).containsExactly(Action.PING);
    millis += 60_000;
    watch.onPong(1_000 * millis);
    assertThat(estimates.distanceMicros(PEER)).isZero();
  }

  @Test
  void neitherIsAWaitForMemory() {
    pass(TICK_MILLIS);
    for (int i = 0; i < 100; i++) {
      watch.onUnread(1_000 * millis);
      assertThat(pass(100)).isEmpty();
    }
    watch.onPong(1_000 * millis);
    assertThat(estimates.distanceMicros(PEER)).isZero();
  }
}
