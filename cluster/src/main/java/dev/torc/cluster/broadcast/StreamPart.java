package dev.torc.cluster.broadcast;

import dev.torc.cluster.ring.NodeId;
import java.util.List;

/**
 * Consecutive announcements of one node. Each process numbers its announcements from 0.
 *
 * @param first the place of the first announcement
 * @param wanted the kinds of messages for which the clients of the origin listen
 */
public record StreamPart(NodeId origin, Position first, int wanted, List<Announcement> announcements) {

  /**
   * @param stream a random number of the origin's process
   * @param index the number of the announcements before this position
   */
  public record Position(long stream, long index) {}

  Position end() {
    return new Position(first.stream, first.index + announcements.size());
  }

  long bytes() {
    return announcements.stream().mapToLong(Announcement::bytes).sum();
  }
}
