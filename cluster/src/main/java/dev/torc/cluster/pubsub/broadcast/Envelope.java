package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * All that one node sends to another. The envelopes of a link keep their order, and any of them may be lost.
 *
 * @param number what the receiver acknowledges; {@link #NO_NUMBER} if it does not
 * @param sent the position of the sender's own stream before this envelope
 * @param wanted the kinds of messages for which the clients of the sender listen
 * @param relayed the ends of the other streams that the sender has passed on over this link, without an acknowledgement
 * @param late the nodes to which the receiver passes the part on
 * @param part of the sender's own stream, or one that the sender passes on
 */
public record Envelope(NodeId sender, long number, StreamPart.Position sent, int wanted,
    List<StreamPart.Position> relayed, Optional<Ack> ack, List<NodeId> late, Optional<StreamPart> part) {
  static final long NO_NUMBER = 0;

  /**
   * The sender has put all envelopes up to this number in order, or has disconnected its subscribers.
   *
   * @param stream of the process that has sent these envelopes
   * @param counts for the part in the last one
   * @param refused the indexes of recent announcements that came too late, and that a subscriber therefore lacks
   */
  public record Ack(long stream, long number, List<Count> counts, List<Long> refused) {}

  /** So many clients get one message of the announcement with this index. */
  public record Count(long index, int message, int receivers) {}
}
