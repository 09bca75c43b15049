package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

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
   * @param ends for each kind of message, the index behind the last such announcement that may be acknowledged
   */
  public record Position(long stream, long index, List<Long> ends) {
    static Position first(long stream) {
      return new Position(stream, 0, Collections.nCopies(Message.KINDS.size(), 0L));
    }

    /** @param isOwed false for an announcement whose client has got an error */
    Position after(List<Announcement> announcements, Predicate<Announcement> isOwed) {
      var next = new ArrayList<>(ends);
      for (int i = 0; i < announcements.size(); i++) {
        for (var message : isOwed.test(announcements.get(i)) ? announcements.get(i).messages() : List.<Message>of()) {
          next.set(message.kind().ordinal(), index + i + 1);
        }
      }
      return new Position(stream, index + announcements.size(), next);
    }

    /** The kinds of messages that a node lacks which has the stream up to this index. */
    int kindsAfter(long known) {
      return Message.KINDS.stream().filter(kind -> ends.get(kind.ordinal()) > known).mapToInt(Message.Kind::bit).sum();
    }
  }

  Position end() {
    return first.after(announcements, any -> true);
  }

  long bytes() {
    return announcements.stream().mapToLong(Announcement::bytes).sum();
  }
}
