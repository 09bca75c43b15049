package dev.torc.cluster.pubsub.broadcast;

/** The clients of this node that get messages. */
public interface Subscribers {

  /** One message for the clients that listened when it arrived. Exactly one of its three actions follows. */
  interface Parcel {
    Parcel EMPTY = () -> {};

    void deliver();

    default int receivers() {
      return 0;
    }

    default void drop() {}

    /** Drops the message, and disconnects its receivers. */
    default void disconnect() {}
  }

  /** @param isOwn whether this node has announced the message */
  Parcel address(Message message, boolean isOwn);

  /** The clients that listen for one of these kinds of messages now get no further message. */
  void disconnect(int kinds, String reason);
}
