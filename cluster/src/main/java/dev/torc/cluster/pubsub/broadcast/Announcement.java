package dev.torc.cluster.pubsub.broadcast;

import dev.torc.commands.keyspace.KeyLink;
import java.util.List;

/**
 * The messages of one request. They are delivered together.
 *
 * @param links of the keys that the request has written, each key once
 * @param isFinal whether its client gets no error, also if the messages come too late for a subscriber
 */
public record Announcement(List<Message> messages, List<KeyLink> links, boolean isFinal) {
  private static final int LINK_BYTES = 40;

  /** Of messages that follow no commit, and for which no client waits. */
  public static Announcement of(List<Message> messages) {
    return new Announcement(messages, List.of(), true);
  }

  public boolean has(Message.Kind kind) {
    return (kinds() & kind.bit()) != 0;
  }

  int kinds() {
    int kinds = 0;
    for (var message : messages) {
      kinds |= message.kind().bit();
    }
    return kinds;
  }

  long bytes() {
    long bytes = (long) LINK_BYTES * links.size();
    for (var message : messages) {
      bytes += message.bytes();
    }
    return bytes;
  }
}
