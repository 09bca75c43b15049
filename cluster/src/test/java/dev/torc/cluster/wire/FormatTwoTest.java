package dev.torc.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.paxos.Ballot;
import dev.torc.cluster.paxos.Votes;
import dev.torc.cluster.ring.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a node of format 2 must read although the writer does not know the cluster's format. */
class FormatTwoTest {
  private static final Member NEWCOMER = Member.founding(new NodeId(7), "n7", 1, "host", 7001, 17001, "", "", 1);

  @Test
  void aMemberOfFormatTwoReadsTheRequestOfANewNode() {
    var request = new JoinRequest("torc", NEWCOMER, "", false).encode();
    var in = new ByteReader(request);
    in.i32();
    in.text();

    assertThat(GossipCodec.format(in.bytes().array())).isEqualTo(Format.SECOND);
    assertThat(JoinRequest.decode(request).newcomer().format()).isEqualTo(Format.CURRENT);
  }

  @Test
  void aNewNodeOfFormatTwoReadsTheAnswer() {
    var state = new GossipMessage.State("torc", List.of(NEWCOMER), List.of(), Optional.empty());
    var in = new ByteReader(JoinRequest.Answer.joined(state).encode(Format.SECOND));
    in.text();

    assertThat(GossipCodec.format(in.bytes().array())).isEqualTo(Format.SECOND);
  }

  @Test
  void aNodeThatReturnsToFormatTwoReadsItsVotes() {
    var votes = new Votes(1, 2, Ballot.NONE, Ballot.NONE, Optional.empty());

    assertThat(TopologyCodec.encode(votes)[0]).isEqualTo((byte) Format.SECOND);
  }
}
