package dev.torc.cluster.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.GossipMessage.Ack2;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.cluster.repair.migration.FormerState;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares with bytes that commit ddc4c12 wrote. Each line of {@code format-1.txt} has a kind and hexadecimal digits.
 * There are examples of every message.
 */
class FormatOneTest {
  private static final int STATE_OVER_TCP = 9;
  private static final Member MEMBER = Member.founding(new NodeId(7), "n7", 3, "host", 7_001, 17_001, "z", "dc", 1)
      .inLife(5).withPorts(new Member.ClientPorts(7_501, 7_502));

  /** The file of members has the form of gossip. */
  @Test
  void gossipIsReadButDroppedUnlessItIsTheFirstMessageOfALaterRelease() throws IOException {
    var datagrams = samples("gossip").stream().filter(bytes -> bytes[1] != STATE_OVER_TCP);
    assertThat(datagrams).hasSizeGreaterThan(40).allSatisfy(bytes -> {
      if (!(GossipCodec.decode(bytes) instanceof GossipMessage.Syn)) {
        assertThat(GossipCodec.isTooOld(bytes, GossipCodec.decode(bytes))).isTrue();
      }
    });
    byte[] first = samples("gossip").getFirst();
    assertThat(GossipCodec.isTooOld(first, synOf(MEMBER.inFormat(Format.FIRST)))).isTrue();
  }

  @Test
  void inTheFormOfFormatFiveOnlyTheFirstMessageOfFormatSixIsAnswered() {
    for (int sender : new int[] {Format.FIFTH, Format.SIXTH}) {
      byte[] syn = GossipCodec.encode(synOf(MEMBER.inFormat(sender)), Format.FIFTH);
      assertThat(GossipCodec.isTooOld(syn, GossipCodec.decode(syn))).isEqualTo(sender == Format.FIFTH);
      assertThat(GossipCodec.format(syn)).isEqualTo(Format.SIXTH);

      byte[] other = GossipCodec.encode(new Ack2("c", List.of(MEMBER.inFormat(sender))), Format.FIFTH);
      assertThat(GossipCodec.isTooOld(other, GossipCodec.decode(other))).isTrue();
    }
  }

  private static GossipMessage synOf(Member sender) {
    return new GossipMessage.Syn("c", 0, 1, 0, 0, 0, List.of(sender), List.of());
  }

  @Test
  void whatAnAcceptorStoredIsReadToItsEnd() throws IOException {
    assertThat(samples("acceptor")).hasSize(60)
        .allSatisfy(bytes -> assertThat(FormerState.decode(bytes).encode().array()).isEqualTo(bytes));
  }

  @Test
  void theFirstFramesOfConnectionsAreRefused() {
    assertThatThrownBy(() -> PeerHello.decode(samples("hello").getFirst())).hasMessage(Format.TOO_OLD);
    assertThatThrownBy(() -> StateRequest.decode(samples("state-request").getFirst())).hasMessage(Format.TOO_OLD);
  }

  @Test
  void theTableOfMembersIsSentInTheFormOfFormatFiveButInNoEarlierOne() {
    var ofFormatSix = new StateRequest("c", Format.FIFTH);
    assertThat(StateRequest.decode(ofFormatSix.encode())).isEqualTo(ofFormatSix);
    assertThatThrownBy(() -> StateRequest.decode(new StateRequest("c", Format.FOURTH).encode()))
        .hasMessage(Format.TOO_OLD);
  }

  @Test
  void anEntryKeepsItsMembersFormatOnItsWayThroughAnEarlierFormatButLosesTheNewFields() {
    var passedOn = entry(GossipCodec.decode(GossipCodec.encode(new Ack2("c", List.of(MEMBER)), Format.SIXTH)));
    assertThat(passedOn.format()).isEqualTo(Format.CURRENT);
    assertThat(passedOn.isWhole()).isFalse();
    assertThat(passedOn.joinedWith(MEMBER)).isEqualTo(MEMBER);
    assertThat(MEMBER.joinedWith(passedOn)).isEqualTo(MEMBER);
    assertThat(entry(GossipCodec.decode(GossipCodec.encode(new Ack2("c", List.of(passedOn)))))).isEqualTo(passedOn);
  }

  @Test
  void membersOfTheFirstFormatNameNone() throws IOException {
    assertThat(MEMBER.inFormat(Format.FIRST).revised().revised().format()).isEqualTo(Format.FIRST);
    assertThat(MEMBER.revised().inLife(99).format()).isEqualTo(Format.CURRENT);
    assertThat(Format.ofCluster(List.of(MEMBER, MEMBER.inFormat(Format.FIRST)))).isEqualTo(Format.SIXTH);
    assertThat(Format.ofCluster(List.of(MEMBER, MEMBER))).isEqualTo(Format.CURRENT);
  }

  @Test
  void gossipOfALaterFormatIsRefusedAndNamed() {
    byte[] later = GossipCodec.sealed(new ByteWriter(8).u8(9).u8(1));
    assertThatThrownBy(() -> GossipCodec.decode(later)).isInstanceOf(MalformedException.class)
        .hasMessage("gossip of format 8, this node reads 1 to 7");
  }

  private static Member entry(GossipMessage message) {
    return ((Ack2) message).entries().getFirst();
  }

  private static List<byte[]> samples(String kind) throws IOException {
    return samples(Format.FIRST, kind);
  }

  static List<byte[]> samples(int format, String kind) throws IOException {
    try (var lines = FormatOneTest.class.getResourceAsStream("/format-" + format + ".txt")) {
      return new String(lines.readAllBytes()).lines().filter(line -> line.startsWith(kind + " "))
          .map(line -> HexFormat.of().parseHex(line.substring(kind.length() + 1))).toList();
    }
  }
}
