package dev.torc.verticles.loop;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes of messages that wait for an event loop. Its own queue has no limit, and it may be slower than the loops
 * that fill it. Any thread may use this class.
 */
public final class LoopBacklog {
  /** What a task takes beside its message. */
  private static final long EACH_BYTES = 200;

  /** A source that can wait pauses at this part of the limit. So only the other sources reach the limit. */
  private static final int PART_FOR_PAUSE = 4;

  private final long limitBytes;
  private final AtomicLong waitingBytes = new AtomicLong();

  public LoopBacklog(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** The task for the other loop. The bytes count until it begins. */
  public Runnable counted(long bytes, Runnable task) {
    waitingBytes.addAndGet(EACH_BYTES + bytes);
    return () -> {
      waitingBytes.addAndGet(-EACH_BYTES - bytes);
      task.run();
    };
  }

  /** Whether the sources should pause. */
  public boolean isBehind() {
    return waitingBytes.get() > limitBytes / PART_FOR_PAUSE;
  }

  /** Whether further messages are refused. */
  public boolean isFull() { return waitingBytes.get() > limitBytes; }
}
