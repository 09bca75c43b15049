package dev.torc.cluster.path.port;

/** Counts what a command reads or makes, until its reply. */
public interface CommandMemory {
  /** For commands that make nothing but their reply. */
  CommandMemory NONE = more -> {};

  /** If the memory does not fit, an exception ends the command. */
  void charge(long more);

  /** The same for a command that can go on without the memory. False if it does not fit. */
  default boolean takes(long more) {
    charge(more);
    return true;
  }

  /** The command has dropped so much of what it has taken. */
  default void onDropped(long fewer) {}

  /**
   * Reads values whose size the command has just learned, now or when there is room for them. If none comes in time,
   * the command ends with an error.
   */
  default void awaitRoom(long valueBytes, Action read) {
    read.run();
  }

  /** Whether much of its connection's output waits already, and its reply would wait for an earlier command too. */
  default boolean wouldPileUp() {
    return false;
  }

  /** Goes on when all earlier commands of the connection have their replies. */
  default void awaitTurn(Action step) {
    step.run();
  }
}
