package dev.torc.cluster.membership.detection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.MemberDigest;
import dev.torc.cluster.network.message.Suspicion;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which votes and which heartbeats a {@link Detector} passes on. */
class DetectorTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final NodeId OBSERVER = new NodeId(3);
  private static final Detector.Context NOTHING = new Detector.Context() {
    @Override
    public void probe(NodeId peer) {}

    @Override
    public void onUp(NodeId peer) {}

    @Override
    public void onUnreached(NodeId peer) {}

    @Override
    public void onDown(NodeId peer) {}
  };

  private final Detector detector = new Detector(SELF, DetectionConfig.DEFAULT, 1_000, 60, new OwnPauses(),
      new Random(1));

  @Test
  void aVoteIsPassedOnUntilALaterHeartbeatRefutesItAndThenThatHeartbeatUntilOthersKnowIt() {
    detector.onMembers(List.of(SELF, PEER, OBSERVER), 0);
    detector.observe(heartbeat(5), 0, NOTHING);
    var vote = new Suspicion(PEER, 1, 5, OBSERVER);
    detector.onSuspicion(vote);
    assertThat(detector.votes().leastSentFirst()).containsExactly(vote);
    assertThat(detector.refuted().leastSentFirst()).isEmpty();
    detector.observe(heartbeat(6), 0, NOTHING);
    assertThat(detector.votes().leastSentFirst()).isEmpty();
    IntStream.range(0, 100).forEach(i -> detector.onHearsay(heartbeat(5)));
    assertThat(detector.refuted().leastSentFirst()).as("others know only the old heartbeat").containsExactly(PEER);
    IntStream.range(0, 100).forEach(i -> detector.onHearsay(heartbeat(6)));
    assertThat(detector.refuted().leastSentFirst()).isEmpty();
  }

  @Test
  void ofTwoVotesOfOneObserverTheLaterOneIsPassedOn() {
    detector.onMembers(List.of(SELF, PEER, OBSERVER), 0);
    detector.observe(heartbeat(5), 0, NOTHING);
    detector.onSuspicion(new Suspicion(PEER, 1, 5, OBSERVER));
    var again = new Suspicion(PEER, 1, 6, OBSERVER);
    detector.onSuspicion(again);
    assertThat(detector.votes().leastSentFirst()).containsExactly(again);
  }

  private static MemberDigest heartbeat(long heartbeat) {
    return new MemberDigest(PEER, 1, 0, heartbeat);
  }
}
