package dev.torc.cluster.network.wire;

import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.cluster.network.wire.gossip.GossipCodecTest;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Messages of all kinds, for the tests of other modules. */
public final class SampleMessages {
  private SampleMessages() {}

  public static List<PeerMessage> of(long seed, int count) {
    return Stream.generate(new ArbitraryMessage(new SplittableRandom(seed))::message).limit(count).toList();
  }

  public static byte[] asFrame(byte[] message) {
    return new ByteWriter(0).i32(message.length + 1).u8(FrameQueue.WHOLE).raw(message, 0, message.length).toArray();
  }

  /** Datagrams of gossip, without their checksums. */
  public static List<byte[]> datagrams(long seed, int count) {
    var random = new Random(seed);
    return Stream.generate(() -> GossipCodecTest.unsealed(GossipCodecTest.message(random))).limit(count).toList();
  }

  /** A datagram with the right checksum, whatever the body is. */
  public static byte[] withChecksum(byte[] body) {
    return GossipCodecTest.sealed(body);
  }
}
