package dev.torc.cluster.data.time;

/** Exponential backoff: the pause before the next attempt doubles after each failure, up to a limit. */
public final class Backoff {
  private final long firstMillis;
  private final long longestMillis;
  private long millis;

  public Backoff(long firstMillis, long longestMillis) {
    this.firstMillis = firstMillis;
    this.longestMillis = longestMillis;
    this.millis = firstMillis;
  }

  /** Returns the pause after a failure, and doubles the following one. */
  public long nextMillis() {
    long pause = millis;
    millis = Math.min(longestMillis, 2 * millis);
    return pause;
  }

  /** The next pause is the first one again. */
  public void reset() {
    millis = firstMillis;
  }
}
