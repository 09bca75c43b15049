package dev.torc.verticles.loop;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Shares the time of an event loop among its connections. Each step of a command is short, but a pipeline may have a
 * thousand steps ready at once. After {@link #SLICE_NANOS} of them, the connection pauses, and the event loop serves
 * its other sockets. The steps keep their order.
 */
public final class TimeShare {
  static final long SLICE_NANOS = 20_000_000;

  private final LongSupplier nanos;
  private final Consumer<Runnable> afterOthers;
  private final Runnable onResumed;
  private final Deque<Runnable> waiting = new ArrayDeque<>(0);
  private long usedNanos;
  private long lookedNanos;
  /** How many steps run inside each other. */
  private int depth;
  private boolean isPaused;

  /**
   * @param afterOthers runs a task after the event loop has read its sockets
   * @param onResumed called when no step waits any more
   */
  public TimeShare(LongSupplier nanos, Consumer<Runnable> afterOthers, Runnable onResumed) {
    this.nanos = nanos;
    this.afterOthers = afterOthers;
    this.onResumed = onResumed;
  }

  /** Whether a new step must wait. */
  public boolean isUsedUp() { return isPaused || !waiting.isEmpty(); }

  /** Runs the step now, or in its turn. */
  public void submit(Runnable step) {
    if (depth > 0) {
      count();
    }
    if (isUsedUp()) {
      waiting.add(step);
    } else {
      run(step);
    }
  }

  /** Runs the step now, and counts its time. */
  public void run(Runnable step) {
    if (depth++ == 0) {
      long now = nanos.getAsLong();
      usedNanos = now - lookedNanos > SLICE_NANOS ? 0 : usedNanos;
      lookedNanos = now;
    }
    try {
      step.run();
    } finally {
      depth--;
      count();
    }
  }

  private void count() {
    long now = nanos.getAsLong();
    usedNanos += now - lookedNanos;
    lookedNanos = now;
    if (usedNanos >= SLICE_NANOS && !isPaused) {
      isPaused = true;
      afterOthers.accept(this::resume);
    }
  }

  private void resume() {
    isPaused = false;
    usedNanos = 0;
    while (!isPaused && !waiting.isEmpty()) {
      run(waiting.poll());
    }
    if (!isPaused) {
      onResumed.run();
    }
  }
}
