package dev.torc.cluster.membership.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.time.HybridClock;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.fitness.AwaitedHints.State;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.node.coordinator.Transcript;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.cluster.runtime.upkeep.Upkeep;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AwaitedHintsTest {

  private State state;
  private long differences;
  private Fitness disk = Fitness.FIT;
  private Moment now = new Moment(0, 0);
  private final Upkeep upkeep = new Upkeep(Transcript.SELF, new HybridClock(0, 1), new SplittableRandom(1),
      List.of(new AwaitedHints(() -> differences, () -> disk, reported -> state = reported)));

  @BeforeEach
  void aPeerComesUp() {
    upkeep.onRing(Transcript.THREE, now);
    upkeep.onPeerUp(Transcript.B, now);
    assertThat(state).isEqualTo(State.UNKNOWN);
  }

  @Test
  void aNodeWaitsForHintsAsLongAsTheyArrive() {
    for (long hints = 50; hints > 0; hints--) {
      assertThat(aSecondLater(hints)).isEqualTo(State.ARRIVING);
    }
    assertThat(aSecondLater(0)).isEqualTo(State.NONE);
  }

  @Test
  void itDoesNotWaitForHintsThatStay() {
    assertThat(Stream.generate(() -> aSecondLater(5)).limit(100).takeWhile(State.ARRIVING::equals).count())
        .isEqualTo(AwaitedHints.PATIENCE_MILLIS / 1_000);
  }

  @Test
  void itAsksAgainWhenAVoteFindsItsCopyDifferent() {
    aSecondLater(0);
    assertThat(aSecondLater(1_000)).isEqualTo(State.NONE);
    differences++;
    assertThat(aSecondLater(1_000)).isEqualTo(State.ARRIVING);
    assertThat(aSecondLater(AwaitedHints.FEW_HINTS)).isEqualTo(State.NONE);
  }

  @Test
  void itAsksAgainWhenItsDiskRecovers() {
    disk = Fitness.of(Fitness.Trouble.DISK_FULL);
    aSecondLater(0);
    assertThat(aSecondLater(1_000)).isEqualTo(State.NONE);
    disk = Fitness.FIT;
    assertThat(aSecondLater(1_000)).isEqualTo(State.ARRIVING);
  }

  @Test
  void aFewHintsOfAPeerThatReturnsLeaveANodeOfTheMajorityFit() {
    aSecondLater(0);
    now = now.plus(AwaitedHints.PATIENCE_MILLIS);
    upkeep.onPeerUp(Transcript.C, now);
    assertThat(aSecondLater(AwaitedHints.FEW_HINTS)).isEqualTo(State.NONE);
  }

  @Test
  void aNodeThatReturnsAlsoWaitsForFewHintsOfItsSecondPeer() {
    aSecondLater(0);
    upkeep.onPeerUp(Transcript.C, now);
    assertThat(aSecondLater(1)).isEqualTo(State.ARRIVING);
  }

  private State aSecondLater(long hints) {
    now = now.plus(1_000);
    var tally = new HintAnswer.Tally(
        List.of(new HintAnswer.Owed(Transcript.SELF, hints, 1), new HintAnswer.Owed(Transcript.C, 9_999, 1)), 0);
    for (var effect : upkeep.onTick(now)) {
      upkeep.onPeerMessage(
          new PeerMessage.Performed(((PeerMessage.Perform) ((Effect.Send) effect).message()).id(), 0, tally), now);
    }
    upkeep.onTick(now);
    return state;
  }
}
