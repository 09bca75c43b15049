package dev.torc.cluster.network.wire.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.cluster.data.ring.AcceptorState;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.wire.Allocation;
import dev.torc.cluster.network.wire.ArbitraryTopology;
import dev.torc.cluster.network.wire.PeerCodec;
import dev.torc.protocol.binary.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class TopologyCodecTest {
  /** The tables of a topology have an entry for each slot, however few bytes they came from. */
  private static final int TABLES_BYTES = 2 << 20;

  @Test
  void aTopologyAndVotesAreReadBackAsTheyWereWritten() {
    for (int seed = 0; seed < 100; seed++) {
      var topology = topology(seed);
      assertThat(TopologyCodec.decodeTopology(TopologyCodec.encode(topology))).as("seed %d", seed).isEqualTo(topology);
      var votes = votes(seed);
      assertThat(TopologyCodec.decodeVotes(TopologyCodec.encode(votes))).as("seed %d", seed).isEqualTo(votes);
    }
  }

  @Test
  void everyMessageAboutTheTopologyIsReadBackAsItWasWritten() {
    var kinds = new TreeSet<String>();
    for (int seed = 0; seed < 100; seed++) {
      var message = message(seed);
      assertThat(PeerCodec.decode(PeerCodec.encode(message))).as("seed %d", seed).isEqualTo(message);
      kinds.add(message.message().getClass().getSimpleName());
    }
    assertThat(kinds).containsExactly("Accepted", "Behind", "Chosen", "Invite", "Prepare", "Promised", "Propose",
        "Refused", "Seated", "Wanted");
  }

  /** Another member in its place would be taken for an owner of the slot. */
  @Test
  void aTopologyWhoseSlotsNameANodeThatIsNoMemberIsNotWritten() {
    var three = Topology.first(Ring.of(IntStream.range(0, 3)
        .mapToObj(i -> new RingMember(new NodeId(i + 1), i, 1, "", "")).toList(), 2));
    var two = three.without(three.members().subList(0, 2), 2);
    assertThatThrownBy(() -> TopologyCodec.encode(two)).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(new NodeId(3).toString());
  }

  @Test
  void gossipCarriesTheTopologyInBothFormats() {
    var state = new GossipMessage.State("c", List.of(), List.of(), Optional.of(topology(1)), Optional.empty(),
        List.of());
    assertThat(GossipCodec.decode(GossipCodec.encode(state))).isEqualTo(state);
    assertThat(GossipCodec.decode(GossipCodec.encode(state, Format.SIXTH))).isEqualTo(state);
  }

  @Test
  void whatIsCutOffOrLongerIsMalformed() {
    for (int seed = 0; seed < 10; seed++) {
      assertPartsMalformed(TopologyCodec.encode(topology(seed)), TopologyCodec::decodeTopology);
      assertPartsMalformed(TopologyCodec.encode(votes(seed)), TopologyCodec::decodeVotes);
      assertPartsMalformed(PeerCodec.encode(message(seed)), PeerCodec::decode);
    }
  }

  @Test
  void aLaterFormatIsRefusedByItsNumber() {
    var bytes = TopologyCodec.encode(topology(1));
    bytes[0] = 9;
    assertThatThrownBy(() -> TopologyCodec.decodeTopology(bytes)).isInstanceOf(MalformedException.class)
        .hasMessageContaining("format 9");
  }

  @Test
  void mutatedBytesAreMalformedOrATopologyAndTakeBoundedMemory() {
    int refused = 0;
    for (int seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      var topology = mutated(random, TopologyCodec.encode(topology(seed)));
      refused += isRefused(topology, bytes -> TopologyCodec.encode(TopologyCodec.decodeTopology(bytes))) ? 1 : 0;
      var votes = mutated(random, TopologyCodec.encode(votes(seed)));
      refused += isRefused(votes, TopologyCodec::decodeVotes) ? 1 : 0;
      var message = mutated(random, PeerCodec.encode(message(seed)));
      refused += isRefused(message, PeerCodec::decode) ? 1 : 0;
    }
    assertThat(refused).isBetween(200, 2_800);
  }

  private static boolean isRefused(byte[] bytes, Consumer<byte[]> decoder) {
    var refused = new boolean[1];
    long allocated = Allocation.bytesOf(() -> {
      try {
        decoder.accept(bytes);
      } catch (MalformedException expected) {
        refused[0] = true;
      }
    });
    assertThat(allocated).isLessThan(TABLES_BYTES + 100L * bytes.length);
    return refused[0];
  }

  private static byte[] mutated(SplittableRandom random, byte[] bytes) {
    byte[] mutated = Arrays.copyOf(bytes, random.nextInt(4) == 0 ? random.nextInt(bytes.length + 5) : bytes.length);
    for (int flips = 1 + random.nextInt(3); flips > 0 && mutated.length > 0; flips--) {
      mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
    }
    return mutated;
  }

  static void assertPartsMalformed(byte[] whole, Consumer<byte[]> decoder) {
    for (int length = 0; length < whole.length; length++) {
      var part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> decoder.accept(part)).as("%d of %d bytes", length, whole.length)
          .isInstanceOf(MalformedException.class);
    }
    var longer = Arrays.copyOf(whole, whole.length + 1);
    assertThatThrownBy(() -> decoder.accept(longer)).as("a byte too many").isInstanceOf(MalformedException.class);
  }

  private static Topology topology(int seed) {
    return new ArbitraryTopology(new SplittableRandom(seed)).topology();
  }

  private static AcceptorState votes(int seed) {
    return new ArbitraryTopology(new SplittableRandom(seed)).votes();
  }

  private static PeerMessage.OfTopology message(int seed) {
    return new PeerMessage.OfTopology(seed, 7, new NodeId(8),
        new ArbitraryTopology(new SplittableRandom(seed)).message());
  }
}
