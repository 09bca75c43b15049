package dev.torc.cluster.runtime.upkeep;

/**
 * How many requests a task may have in flight, so that a thin line answers them before their timeout. The window
 * doubles with each round trip, as in the slow start of TCP. It is halved when an answer is late or lost.
 */
public final class RequestWindow {
  public static final int FIRST = 4;

  private final long timeoutMillis;
  private int size = FIRST;

  public RequestWindow(long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
  }

  public int size() {
    return size;
  }

  /** So many requests were answered together. The window grows to {@code maxSize} at most. */
  public void onAnswered(int requests, long tookMillis, int maxSize) {
    if (tookMillis > timeoutMillis / 2) {
      halve();
    } else {
      size = Math.min(maxSize, size + requests);
    }
  }

  public void halve() {
    size = Math.max(1, size / 2);
  }
}
