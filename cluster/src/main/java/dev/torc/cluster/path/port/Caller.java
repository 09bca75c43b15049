package dev.torc.cluster.path.port;

/** The connection by which a command has arrived. */
public interface Caller {
  /** Whether it has connected to the port for cluster clients. */
  boolean isClusterClient();

  /** Whether the client is still there to take an element, and its node is not about to stop. */
  boolean mayWait();

  /** Whether the node has just been paused, and may not have noticed yet that the client has left meanwhile. */
  default boolean mayHaveLeft() {
    return false;
  }

  /** Whether no command may begin, because the node has just been paused. {@link #afterOutput} waits for that too. */
  default boolean isHeld() {
    return false;
  }

  /** Its blocking command has found nothing. */
  default void onBlocked() {}

  boolean isClosed();

  /** Whether the client has left so long ago, or at such a time, that its commands no longer begin. */
  boolean isAbandoned();

  /** How many replies with a value of the largest size may wait for a cluster client. */
  default int maxLargeReplies() {
    return Integer.MAX_VALUE;
  }

  /** Whether the socket takes no more replies. */
  boolean isOutputFull();

  /** Runs the action once, when the output is no longer full. */
  void afterOutput(Action action);
}
