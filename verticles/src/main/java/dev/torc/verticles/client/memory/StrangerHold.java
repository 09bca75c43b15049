package dev.torc.verticles.client.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that one connection holds before its client has logged in: incomplete commands and unread replies. A small
 * part is free. For more, all such connections share a small amount, and the connection that finds no room is closed.
 *
 * <p>
 * The same rule with larger amounts holds for the input of any client that is too small to wait for memory.
 */
public final class StrangerHold {
  private static final long FREE_BYTES = 1 << 10;
  private static final long SHARED_BYTES = 4 << 20;

  private final AtomicLong shared;
  private final long freeBytes;
  private final long sharedBytes;
  private long countedBytes;

  /** @param shared the bytes of all connections of the node */
  public StrangerHold(AtomicLong shared) {
    this(shared, FREE_BYTES, SHARED_BYTES);
  }

  /**
   * @param freeBytes what a connection holds without a charge
   * @param sharedBytes the limit of all connections
   */
  public StrangerHold(AtomicLong shared, long freeBytes, long sharedBytes) {
    this.shared = shared;
    this.freeBytes = freeBytes;
    this.sharedBytes = sharedBytes;
  }

  /** Whether there is room for what the connection holds now; 0 once the client has logged in or is gone. */
  public boolean fits(long bytes) {
    long counted = Math.max(0, bytes - freeBytes);
    if (counted == countedBytes) {
      return true;
    }
    long all = shared.addAndGet(counted - countedBytes);
    boolean grows = counted > countedBytes;
    countedBytes = counted;
    return !grows || all <= sharedBytes;
  }
}
