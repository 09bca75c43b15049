package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/**
 * The first frame in each direction of a connection between nodes. The node that connects sends its latest
 * {@link Format}. The other node answers with the lower format of both, which the connection then uses. To refuse, it
 * answers with an empty frame and closes the connection.
 *
 * @param cluster the name of the cluster; nodes of other clusters are refused
 */
public record PeerHello(String cluster, NodeId node, int format) {
  private static final int MAGIC = 0x544f5243;

  public PeerHello {
    if (format < Format.FIRST) {
      throw new IllegalArgumentException("format " + format);
    }
  }

  /** The same hello with this format at most. */
  public PeerHello atMost(int limit) {
    return new PeerHello(cluster, node, Math.min(format, limit));
  }

  public byte[] encode() {
    return new ByteWriter(64).i32(MAGIC).u16(format).text(cluster).i64(node.value()).toArray();
  }

  /**
   * A later format may add fields at the end of a hello. The earlier fields stay as they are.
   *
   * @throws MalformedException if the sender is no node of Torc
   */
  public static PeerHello decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    if (in.i32() != MAGIC) {
      throw new MalformedException("not a node of Torc");
    }
    int format = in.u16();
    if (format < Format.SIXTH) {
      throw new MalformedException(format >= Format.FIRST ? Format.TOO_OLD : "speaks format " + format);
    }
    var hello = new PeerHello(in.text(), new NodeId(in.i64()), format);
    if (format <= Format.CURRENT) {
      in.end();
    }
    return hello;
  }
}
