package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;

/** Receives what the sweep of a store finds, each key with the time of its expiry. */
public interface ExpiryListener {
  /** The latest value of the key was a string, and the store has replaced it by a tombstone. */
  void onCollapsed(Key key, long atMillis);

  /**
   * The key is a collection that has expired, or a hash with an expired field. Only a batch may delete it, because this
   * replica may have missed a later expiry. The store reports the key again until that has happened.
   */
  default void onOverdue(Key key, long atMillis) {}

  /** Whether a client may wait for the news of an expiry. If not, the store may report a collection seconds late. */
  default boolean isAwaited() {
    return true;
  }
}
