package dev.torc.compat.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.cluster.network.wire.PeerHello;
import dev.torc.cluster.network.wire.SampleMessages;
import dev.torc.cluster.network.wire.bytes.FrameAssembler;
import dev.torc.cluster.network.wire.gossip.GossipCodec;
import dev.torc.cluster.network.wire.gossip.JoinRequest;
import dev.torc.cluster.network.wire.gossip.StateRequest;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Frames and datagrams, as another node sends them. */
final class PeerInput {
  private static final int MOST_BYTES = 1 << 16;
  private static final int SAMPLES = 600;
  private static final List<Consumer<byte[]>> DECODERS = List.of(PeerInput::checkMessage,
      bytes -> PeerCodec.decode(bytes, Format.SIXTH), PeerHello::decode, JoinRequest::decode,
      JoinRequest.Answer::decode, StateRequest::decode,
      bytes -> GossipCodec.decode(SampleMessages.withChecksum(bytes)));

  private PeerInput() {}

  /** Each decoder gets the input, and each message of its frames. It may only throw {@link MalformedException}. */
  static void check(byte[] input) {
    var messages = new ArrayList<>(List.of(input));
    decode(input, bytes -> messages.addAll(new FrameAssembler(MOST_BYTES, MOST_BYTES).feed(bytes)));
    messages.forEach(message -> DECODERS.forEach(decoder -> decode(message, decoder)));
  }

  private static void decode(byte[] bytes, Consumer<byte[]> decoder) {
    try {
      decoder.accept(bytes);
    } catch (MalformedException refused) {
      assertThat(refused.getMessage()).isNotBlank();
    }
  }

  /** A message that is read can be passed on to another node. */
  private static void checkMessage(byte[] bytes) {
    var written = PeerCodec.encode(PeerCodec.decode(bytes));
    try {
      assertThat(PeerCodec.encode(PeerCodec.decode(written))).isEqualTo(written);
    } catch (MalformedException refused) {
      throw new AssertionError("a message was read, but not after it was written again", refused);
    }
  }

  static List<byte[]> frames() {
    var seeds = new ArrayList<>(SampleMessages.of(1, SAMPLES).stream().map(PeerCodec::encode).toList());
    seeds.addAll(SampleMessages.datagrams(1, SAMPLES / 10));
    seeds.add(SampleMessages.asFrame(new PeerHello("torc", new NodeId(1), Format.CURRENT).encode()));
    seeds.add(new StateRequest("torc", Format.CURRENT).encode());
    seeds.add(JoinRequest.Answer.refused("no").encode());
    return seeds;
  }
}
