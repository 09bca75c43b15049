package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.Ballot;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.protocol.binary.ByteReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The bytes of format 2 that later formats have kept. Commit 10506eaa wrote the lines of {@code format-2.txt}.
 */
class FormatTwoTest {
  private static final Member NEWCOMER = Member.founding(new NodeId(7), "n7", 1, "host", 7001, 17001, "", "", 1);

  @Test
  void aMemberOfFormatSixReadsTheRequestOfANewNode() {
    var request = new JoinRequest("torc", NEWCOMER, "", false).encode();
    var in = new ByteReader(request);
    in.i32();
    in.text();

    assertThat(GossipCodec.format(in.bytes().array())).isEqualTo(Format.SIXTH);
    assertThat(JoinRequest.decode(request).newcomer().format()).isEqualTo(Format.CURRENT);
  }

  @Test
  void aNewNodeOfFormatSixReadsTheAnswer() {
    var state = new GossipMessage.State("torc", List.of(NEWCOMER), List.of(), Optional.empty(), Optional.empty(),
        List.of());
    var in = new ByteReader(JoinRequest.Answer.joined(state).encode(Format.SIXTH));
    in.text();

    assertThat(GossipCodec.format(in.bytes().array())).isEqualTo(Format.SIXTH);
  }

  @Test
  void aNodeThatReturnsToFormatSixReadsItsVotes() {
    var votes = new AcceptorState(1, 2, Ballot.NONE, Ballot.NONE, Optional.empty());

    assertThat(TopologyCodec.encode(votes)[0]).isEqualTo((byte) Format.SECOND);
  }

  @Test
  void plainAndMergedCommandsHaveTheBytesOfFormatTwo() throws IOException {
    assertThat(samples("peer")).hasSize(38)
        .allSatisfy(bytes -> assertThat(PeerCodec.encode(decoded(bytes), Format.SIXTH)).isEqualTo(bytes));
  }

  @Test
  void whatAnAcceptorStoredIsReadToItsEnd() throws IOException {
    var states = samples("acceptor").stream().map(FormerState::decode).toList();
    assertThat(states).hasSize(18).anyMatch(it -> it.lock().flatMap(FormerState.Lock::dot).isPresent())
        .anyMatch(it -> !it.commits().isEmpty());
  }

  private static PeerMessage decoded(byte[] bytes) {
    return PeerCodec.decode(bytes, Format.SIXTH);
  }

  private static List<byte[]> samples(String kind) throws IOException {
    return FormatOneTest.samples(Format.SECOND, kind);
  }
}
