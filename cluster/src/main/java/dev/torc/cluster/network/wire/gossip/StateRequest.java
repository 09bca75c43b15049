package dev.torc.cluster.network.wire.gossip;

import dev.torc.cluster.network.message.Format;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/**
 * The first frame of a connection that only requests the other node's table of members. The answer is one frame. Then
 * the connection is closed.
 *
 * @param cluster the cluster's name; a node of another cluster closes the connection without an answer
 * @param format the format of the answer. A node of format 6 asks for format 5 until it knows the other node
 */
public record StateRequest(String cluster, int format) {
  private static final int MAGIC = 0x544f5247;

  public byte[] encode() {
    return new ByteWriter(64).i32(MAGIC).text(cluster).u16(format).toArray();
  }

  /** Whether the bytes begin like such a request. The rest may be malformed. */
  public static boolean begins(byte[] bytes) {
    return bytes.length >= Integer.BYTES && new ByteReader(bytes).i32() == MAGIC;
  }

  /** @throws MalformedException if the bytes are no such request */
  public static StateRequest decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    if (in.i32() != MAGIC) {
      throw new MalformedException("not a request for the table of members");
    }
    String cluster = in.text();
    int format = in.remaining() == 0 ? Format.FIRST : in.u16();
    in.end();
    if (format < Format.FIFTH) {
      throw new MalformedException(Format.TOO_OLD);
    }
    return new StateRequest(cluster, format);
  }
}
