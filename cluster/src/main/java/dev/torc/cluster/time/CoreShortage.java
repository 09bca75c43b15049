package dev.torc.cluster.time;

/** Tells from the times of one busy thread whether the cores of its machine are short. */
public final class CoreShortage {
  /** A verdict covers at least so much time on a core. */
  static final long LEAST_RAN_NANOS = 30_000_000;

  private long ranBefore;
  private long waitedBefore;
  private boolean isShort;

  /**
   * The shortage begins when the thread waits for half as long as it runs, and ends below a quarter.
   *
   * @param ranNanos on a core, since the thread began
   * @param waitedNanos for a core
   */
  public void onTimes(long ranNanos, long waitedNanos) {
    long ran = ranNanos - ranBefore;
    if (ran < LEAST_RAN_NANOS) {
      return;
    }
    isShort = (waitedNanos - waitedBefore) * (isShort ? 4 : 2) >= ran;
    ranBefore = ranNanos;
    waitedBefore = waitedNanos;
  }

  public boolean isShort() { return isShort; }
}
