package dev.torc.client;

/** Gets the messages of a subscription, in their order. It runs on an event loop, so it must not block. */
@FunctionalInterface
public interface TorcSubscriber {
  /** A client has published to the channel. */
  void onMessage(String channel, TorcReply message);

  /** The subscription has moved to another connection. Messages in between are lost, so read the state again. */
  default void onGap() {}
}
