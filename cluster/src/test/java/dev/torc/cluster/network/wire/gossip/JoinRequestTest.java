package dev.torc.cluster.network.wire.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberAccess;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.cluster.network.message.NodeLoad;
import dev.torc.cluster.network.wire.ArbitraryTopology;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class JoinRequestTest {
  private static final Member NEWCOMER = new Member(new NodeId(4), "n4", 1, 2, 3, "host", 6379, 7379, "zone", "dc", 2,
      MemberState.NORMAL, 9, -1, new NodeLoad(1, 2, 3, new NodeLoad.Room(4, 5, 6)), 2,
      new Member.ClientPorts(16_379, 16_380), Member.Service.STARTING, MemberAccess.NONE);

  @Test
  void aRequestIsReadBackAsItWasWritten() {
    for (var replaced : List.of("", "n2")) {
      var request = new JoinRequest("cluster", NEWCOMER, replaced, !replaced.isEmpty());
      assertThat(JoinRequest.begins(request.encode())).isTrue();
      assertThat(JoinRequest.decode(request.encode())).isEqualTo(request);
    }
  }

  @Test
  void anAnswerIsReadBackAsItWasWritten() {
    var refused = JoinRequest.Answer.refused("n2 is up");
    assertThat(JoinRequest.Answer.decode(refused.encode())).isEqualTo(refused);
    assertThat(JoinRequest.Answer.decode(joined().encode())).isEqualTo(joined());
  }

  @Test
  void theFirstFrameOfAnotherConnectionIsNoRequest() {
    assertThat(JoinRequest.begins(new byte[0])).isFalse();
    assertThat(JoinRequest.begins(new byte[] {0x54, 0x4f, 0x52})).isFalse();
    var other = new byte[] {0x54, 0x4f, 0x52, 0x43, 0, 0};
    assertThat(JoinRequest.begins(other)).isFalse();
    assertThatThrownBy(() -> JoinRequest.decode(other)).isInstanceOf(MalformedException.class);
  }

  @Test
  void whatIsCutOffOrLongerIsMalformed() {
    TopologyCodecTest.assertPartsMalformed(new JoinRequest("c", NEWCOMER, "n2", true).encode(), JoinRequest::decode);
    TopologyCodecTest.assertPartsMalformed(joined().encode(), JoinRequest.Answer::decode);
    TopologyCodecTest.assertPartsMalformed(JoinRequest.Answer.refused("no").encode(), JoinRequest.Answer::decode);
  }

  /** The entry and the state have a checksum of their own. */
  @Test
  void aChangedEntryIsNoticed() {
    var bytes = new JoinRequest("c", NEWCOMER, "", false).encode();
    for (int at = 10; at < bytes.length - 2; at++) {
      var changed = bytes.clone();
      changed[at] ^= 4;
      assertThatThrownBy(() -> JoinRequest.decode(changed)).isInstanceOf(MalformedException.class);
    }
  }

  private static JoinRequest.Answer joined() {
    return JoinRequest.Answer.joined(new GossipMessage.State("c", List.of(NEWCOMER), List.of(),
        Optional.of(new ArbitraryTopology(new SplittableRandom(5)).topology()), Optional.empty(), List.of()));
  }
}
