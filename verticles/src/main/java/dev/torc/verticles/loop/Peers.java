package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** Sends the messages of a coordinator to other nodes. */
public interface Peers {

  /** False if the message is certainly not sent. */
  boolean send(NodeId to, PeerMessage message);

  /**
   * Sends a message. A message that does not fit into a queue may still fit in parts, so the parts are tried next.
   *
   * @param undelivered called with the id of each part that is certainly not sent
   */
  default void send(NodeId to, PeerMessage message, LongConsumer undelivered) {
    send(to, message, undelivered, id -> false);
  }

  /** @param isAwaited whether a large part with this id waits for room, instead of being undelivered */
  default void send(NodeId to, PeerMessage message, LongConsumer undelivered, LongPredicate isAwaited) {
    switch (message) {
      case PeerMessage.Single single -> sendOrHold(to, single, undelivered, isAwaited);
      case PeerMessage.Notice notice -> {
        if (!send(to, notice)) {
          throw new IllegalArgumentException("it has no parts");
        }
      }
      case PeerMessage.Together together -> {
        if (!send(to, together)) {
          together.parts().forEach(part -> sendOrHold(to, part, undelivered, isAwaited));
        }
      }
    }
  }

  /** The same for one part. By default nothing waits. */
  default void sendOrHold(NodeId to, PeerMessage.Single part, LongConsumer undelivered, LongPredicate isAwaited) {
    if (!send(to, part)) {
      undelivered.accept(part.id());
    }
  }

  /** The same for background work, which the requests of clients pass. */
  default void sendBehind(NodeId to, PeerMessage message, LongConsumer undelivered) {
    send(to, message, undelivered);
  }

  /** Sends pings and the parts that have room by now, and gives up those that are no longer awaited. */
  default void onTick() {}

  /** Answers on the connection on which a request came. If that has ended, the answer is dropped. */
  void answer(long origin, PeerMessage message);
}
