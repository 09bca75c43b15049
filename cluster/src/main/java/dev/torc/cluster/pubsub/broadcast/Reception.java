package dev.torc.cluster.pubsub.broadcast;

/** What has become of an announcement. */
public final class Reception {
  private final long[] receivers;
  private final int[] ownReceivers;
  private boolean isCertain = true;
  private boolean isComplete = true;

  /** No client has got the messages so far. */
  public Reception(int messages) {
    receivers = new long[messages];
    ownReceivers = new int[messages];
  }

  /** The clients of all nodes that get the message with this number. */
  public long receivers(int message) {
    return receivers[message];
  }

  public int ownReceivers(int message) {
    return ownReceivers[message];
  }

  /** False if a subscriber may lack a message, and stay connected. The client must get an error then. */
  public boolean isCertain() {
    return isCertain;
  }

  public void add(int message, int count, boolean isOwn) {
    if (message < receivers.length) {
      receivers[message] += count;
      ownReceivers[message] += isOwn ? count : 0;
    }
  }

  /** Whether the counts cover all nodes that listen. */
  public boolean isComplete() { return isComplete; }

  void onSettled(boolean byAll) {
    isComplete = byAll;
  }

  void doubt() {
    isCertain = false;
  }
}
