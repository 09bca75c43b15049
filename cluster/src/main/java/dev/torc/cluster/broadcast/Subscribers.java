package dev.torc.cluster.broadcast;

/** The clients of this node that get messages. */
public interface Subscribers {

  /** One message for the clients that listened when it arrived. Exactly one of its three actions follows. */
  interface Parcel {
    Parcel EMPTY = new Parcel() {
      @Override
      public int receivers() {
        return 0;
      }

      @Override
      public void deliver() {}

      @Override
      public void drop() {}

      @Override
      public void disconnect() {}
    };

    int receivers();

    void deliver();

    void drop();

    /** Drops the message, and disconnects its receivers. */
    void disconnect();
  }

  /** @param isOwn whether this node has announced the message */
  Parcel address(Message message, boolean isOwn);

  /** No present subscriber gets a further message. */
  void disconnectAll(String reason);
}
