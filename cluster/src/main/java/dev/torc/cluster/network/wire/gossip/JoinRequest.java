package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.GossipMessage;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.List;
import java.util.Optional;

/**
 * The first frame of a connection by which a new node asks a member to take it in. The answer is one frame
 * ({@link Answer}).
 *
 * @param cluster the cluster's name
 * @param newcomer its entry, without a position
 * @param replaced the name of the member whose place it takes; empty for a place of its own
 * @param isForced whether the change is made although it may risk data
 */
public record JoinRequest(String cluster, Member newcomer, String replaced, boolean isForced) {
  private static final int MAGIC = 0x544f524a;

  /**
   * What the member answered.
   *
   * @param refusal why the newcomer is no member; empty if it is one
   * @param state all members and the topology, if it is one
   */
  public record Answer(Optional<String> refusal, Optional<GossipMessage.State> state) {
    /** The answer of a member that is in doubt, or whose council is late. The new node asks again. */
    public static final Answer LATER = refused("the member has just started, and reaches no other one yet; try again");

    public static Answer refused(String why) {
      return new Answer(Optional.of(why), Optional.empty());
    }

    /**
     * The council has not decided in time. If it can vote, it is only late: an earlier new node may still be starting.
     *
     * @param councilTrouble why it cannot vote
     */
    public static Answer undecided(Optional<String> councilTrouble) {
      return councilTrouble.map(trouble -> refused("too few members can be reached to decide on it; " + trouble))
          .orElse(LATER);
    }

    public static Answer joined(GossipMessage.State state) {
      return new Answer(Optional.empty(), Optional.of(state));
    }

    /** For a new node of this release. */
    public byte[] encode() {
      return encode(Format.CURRENT);
    }

    /** @param format the new node's format */
    public byte[] encode(int format) {
      var out = new ByteWriter(256).text(refusal.orElse(""));
      state.ifPresent(it -> out.bytes(Bytes.of(GossipCodec.encode(it, Math.min(format, Format.CURRENT)))));
      return out.toArray();
    }

    /** @throws MalformedException if the bytes are no such answer */
    public static Answer decode(byte[] bytes) {
      var in = new ByteReader(bytes);
      var refusal = in.text();
      var answer = refusal.isEmpty() ? joined(state(in)) : refused(refusal);
      in.end();
      return answer;
    }

    private static GossipMessage.State state(ByteReader in) {
      if (GossipCodec.decode(in.bytes().array()) instanceof GossipMessage.State state) {
        return state;
      }
      throw new MalformedException("not the answer to a new node");
    }
  }

  /** The member's format is not known yet, so the entry has the lowest format between nodes. */
  public byte[] encode() {
    var entry = GossipCodec.encode(new GossipMessage.Ack2(cluster, List.of(newcomer)), Format.SIXTH);
    return new ByteWriter(256).i32(MAGIC).text(cluster).bytes(Bytes.of(entry)).text(replaced)
        .bool(isForced).toArray();
  }

  /** Whether the bytes begin like such a request. The rest may be malformed. */
  public static boolean begins(byte[] bytes) {
    return bytes.length >= Integer.BYTES && new ByteReader(bytes).i32() == MAGIC;
  }

  /** @throws MalformedException if the bytes are no such request */
  public static JoinRequest decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    if (in.i32() != MAGIC) {
      throw new MalformedException("not a request of a new node");
    }
    var cluster = in.text();
    if (!(GossipCodec.decode(in.bytes().array()) instanceof GossipMessage.Ack2 entry) || entry.entries().size() != 1) {
      throw new MalformedException("a new node without its entry");
    }
    var request = new JoinRequest(cluster, entry.entries().getFirst(), in.text(), in.bool());
    in.end();
    return request;
  }
}
