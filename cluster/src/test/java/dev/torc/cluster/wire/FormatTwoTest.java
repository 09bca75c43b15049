package dev.torc.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.GossipMessage;
import dev.torc.cluster.message.Member;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.migration.FormerState;
import dev.torc.cluster.ring.AcceptorState;
import dev.torc.cluster.ring.Ballot;
import dev.torc.cluster.ring.NodeId;
import dev.torc.cluster.storage.EpochStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.StoreStep;
import dev.torc.cluster.wire.gossip.GossipCodec;
import dev.torc.cluster.wire.gossip.JoinRequest;
import dev.torc.cluster.wire.gossip.TopologyCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.MalformedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * What this release and a node of format 2 read of each other. Commit 10506eaa wrote the lines of {@code format-2.txt}.
 */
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
    var votes = new AcceptorState(1, 2, Ballot.NONE, Ballot.NONE, Optional.empty());

    assertThat(TopologyCodec.encode(votes)[0]).isEqualTo((byte) Format.SECOND);
  }

  @Test
  void plainAndMergedCommandsHaveTheBytesOfFormatTwo() throws IOException {
    assertThat(samples("peer")).hasSize(38)
        .allSatisfy(bytes -> assertThat(PeerCodec.encode(decoded(bytes), Format.SECOND)).isEqualTo(bytes));
  }

  @Test
  void eachRetiredStepAndRequestIsSkippedAndLeavesTheOtherPartsOfItsMessage() throws IOException {
    var behind = new PeerMessage.Performed(7, 8, new StoreAnswer.Counted(9));
    assertThat(samples("retired")).hasSize(90).allSatisfy(bytes -> {
      var together = new ByteArrayOutputStream();
      together.writeBytes(new byte[] {5, 2});
      together.writeBytes(bytes);
      together.writeBytes(PeerCodec.encode(behind));
      var head = new ByteReader(bytes);
      boolean isForward = head.u8() == 3;
      assertThat(decoded(together.toByteArray())).isEqualTo(
          new PeerMessage.Together(List.of(new PeerMessage.Retired(head.i64(), head.i64(), isForward), behind)));
    });
  }

  @Test
  void eachTruncationOfARetiredPartIsMalformed() throws IOException {
    for (byte[] bytes : samples("retired")) {
      for (int length = 0; length < bytes.length; length++) {
        byte[] part = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> decoded(part)).isInstanceOf(MalformedException.class);
      }
    }
  }

  @Test
  void readsBetweenTheTwoFormatsDoNotWaitForLocks() throws IOException {
    assertThat(samples("locked")).hasSize(3).allSatisfy(bytes -> assertThat(
        ((PeerMessage.Performed) decoded(bytes)).answer().content()).isInstanceOf(StoreAnswer.Held.class));
    assertThat(samples("with-locks")).hasSize(2).allSatisfy(bytes -> assertThat(
        ((StoreStep.Fetch) EpochStep.within(((PeerMessage.Perform) decoded(bytes)).step())).withLocks()).isFalse());
  }

  @Test
  void whatAnAcceptorStoredIsReadToItsEnd() throws IOException {
    var states = samples("acceptor").stream().map(FormerState::decode).toList();
    assertThat(states).hasSize(18).anyMatch(it -> it.lock().flatMap(FormerState.Lock::dot).isPresent())
        .anyMatch(it -> !it.commits().isEmpty());
  }

  private static PeerMessage decoded(byte[] bytes) {
    return PeerCodec.decode(bytes, Format.SECOND);
  }

  private static List<byte[]> samples(String kind) throws IOException {
    return FormatOneTest.samples(Format.SECOND, kind);
  }
}
