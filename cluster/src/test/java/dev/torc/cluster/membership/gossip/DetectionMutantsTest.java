package dev.torc.cluster.membership.gossip;

import static dev.torc.cluster.membership.gossip.DetectionLaws.A_NODE_THAT_WAS_PAUSED_DOES_NOT_VOTE;
import static dev.torc.cluster.membership.gossip.DetectionLaws.A_PAUSE_OF_SECONDS_DOES_NOT_MAKE_A_NODE_DOWN;
import static dev.torc.cluster.membership.gossip.DetectionLaws.A_PEER_REACHED_THROUGH_OTHERS_IS_NOT_SUSPECTED;
import static dev.torc.cluster.membership.gossip.DetectionLaws.ONLY_VOTES_OF_MONITORS_COUNT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.membership.detection.DetectionConfig;
import dev.torc.cluster.network.message.GossipMessage.Ping;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each law of detection holds, and fails without the mechanism that keeps it. */
@Tag("system")
class DetectionMutantsTest {
  private static final DetectionConfig USUAL = DetectionConfig.DEFAULT;
  private static final Consumer<GossipNet> NONE = net -> {};

  @ParameterizedTest
  @EnumSource
  void theLawHolds(DetectionLaws law) {
    law.check(USUAL, NONE);
  }

  @Test
  void withoutTheTimeThatVotesStandAPausedNodeIsDown() {
    assertKilled(A_PAUSE_OF_SECONDS_DOES_NOT_MAKE_A_NODE_DOWN,
        new DetectionConfig(USUAL.suspectAt(), USUAL.probeMillis(), USUAL.helpers(), 1, USUAL.monitors()), NONE);
  }

  @Test
  void withoutTheIndirectProbeABrokenLinkIsADeath() {
    assertKilled(A_PEER_REACHED_THROUGH_OTHERS_IS_NOT_SUSPECTED, USUAL,
        net -> net.unsent = send -> send.message() instanceof Ping ping && ping.isRelayed());
  }

  @Test
  void withoutMonitorsTheVoteOfAnyMemberCounts() {
    assertKilled(ONLY_VOTES_OF_MONITORS_COUNT,
        new DetectionConfig(USUAL.suspectAt(), USUAL.probeMillis(), USUAL.helpers(), USUAL.standMillis(), 1_000), NONE);
  }

  @Test
  void aNodeThatDoesNotNoticeItsPauseSuspectsItsPeers() {
    assertKilled(A_NODE_THAT_WAS_PAUSED_DOES_NOT_VOTE, USUAL, net -> net.hidesPauses = true);
  }

  private static void assertKilled(DetectionLaws law, DetectionConfig detection, Consumer<GossipNet> mutation) {
    assertThatThrownBy(() -> law.check(detection, mutation)).isInstanceOf(AssertionError.class);
  }
}
