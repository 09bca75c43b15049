package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.HexFormat;

/**
 * What a target has of one stream of changes. The segments up to the last one have each committed batch for which the
 * node has voted yes, with a time after the beginning and up to the closed time.
 *
 * @param id random
 * @param beginMillis 0 if the node has never voted before this stream, so that no hole precedes it
 * @param reason why the node has begun this stream, for the operator
 * @param closedMillis may be before the beginning. Then the stream covers nothing yet
 * @param last {@link SegmentId#NONE} before the first segment
 * @param epoch of the latest topology that the node knew when it closed that time
 * @param hasLeft whether the node has left the cluster for good, so that no hole follows this stream
 */
public record StreamHead(NodeId node, long id, long beginMillis, String reason, long closedMillis, SegmentId last,
    long epoch, boolean hasLeft) {
  /**
   * @param number from 1 on, without omissions
   * @param storedMillis no row of this segment or of an earlier one was stored later
   * @param checksum of the segment's object. An upload that is repeated with other rows so gets another name
   */
  public record SegmentId(long number, long storedMillis, int checksum) {
    public static final SegmentId NONE = new SegmentId(0, 0, 0);

    static SegmentId read(ByteReader in) {
      return new SegmentId(in.varint(), in.i64(), in.i32());
    }

    ByteWriter write(ByteWriter out) {
      return out.varint(number).i64(storedMillis).i32(checksum);
    }
  }

  static StreamHead read(ByteReader in) {
    return new StreamHead(new NodeId(in.i64()), in.i64(), in.i64(), in.text(), in.i64(), SegmentId.read(in),
        in.varint(), in.bool());
  }

  ByteWriter write(ByteWriter out) {
    return last.write(out.i64(node.value()).i64(id).i64(beginMillis).text(reason).i64(closedMillis)).varint(epoch)
        .bool(hasLeft);
  }

  /** Of the stream at the target. */
  public String name() {
    return node + "-" + HexFormat.of().toHexDigits(id);
  }

  StreamHead closedAt(long millis) {
    return new StreamHead(node, id, beginMillis, reason, millis, last, epoch, hasLeft);
  }

  /** The head without the times up to this one. */
  StreamHead after(long millis) {
    return new StreamHead(node, id, Math.max(beginMillis, millis), reason, closedMillis, last, epoch, hasLeft);
  }

  /** The head after one more segment. */
  StreamHead with(SegmentId segment) {
    return new StreamHead(node, id, beginMillis, reason, closedMillis, segment, epoch, hasLeft);
  }
}
