package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/**
 * The first frame of a connection by which a member states that a name and an address belong to its cluster. It sends
 * this to a member that it does not hear. The answer is one empty frame.
 *
 * @param cluster the cluster's name
 * @param founders the cluster's id
 * @param sinceMillis the wall time at which the sender's data directory entered the cluster; 0 if that was before
 *   format 5. The cluster is at least so old
 */
public record MembershipNotice(String cluster, long founders, long sinceMillis, Named receiver, Named sender,
    NodeId senderId) {
  private static final int MAGIC = 0x544f524d;

  /** The name of a node, and its address for peers. */
  public record Named(String name, String host, int peerPort) {
    public static Named of(Member member) {
      return new Named(member.name(), member.host(), member.peerPort());
    }

    private static Named read(ByteReader in) {
      var named = new Named(in.text(), in.text(), in.u16());
      if (named.peerPort == 0) {
        throw new MalformedException("a membership notice with the port 0");
      }
      return named;
    }

    private ByteWriter write(ByteWriter out) {
      return out.text(name).text(host).u16(peerPort);
    }

    @Override
    public String toString() {
      return name + " at " + host + ":" + peerPort;
    }
  }

  public byte[] encode() {
    return sender.write(receiver.write(new ByteWriter(128).i32(MAGIC).text(cluster).i64(founders).i64(sinceMillis)))
        .i64(senderId.value()).toArray();
  }

  /** Whether the bytes begin like a notice. The rest may be malformed. */
  public static boolean begins(byte[] bytes) {
    return bytes.length >= Integer.BYTES && new ByteReader(bytes).i32() == MAGIC;
  }

  /** @throws MalformedException if the bytes are no notice */
  public static MembershipNotice decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    if (in.i32() != MAGIC) {
      throw new MalformedException("not a membership notice");
    }
    var notice = new MembershipNotice(in.text(), in.i64(), in.i64(), Named.read(in), Named.read(in),
        new NodeId(in.i64()));
    in.end();
    return notice;
  }
}
