package dev.torc.cluster.membership.fitness;

/**
 * Finds out whether the process is paused much of the time, from how late a sleeping thread wakes. Load does not delay
 * such a thread much, because the scheduler prefers it. One pause counts only if peers have stored hints meanwhile.
 */
public final class PauseShare {

  public static final long SLEEP_MILLIS = 25;

  private static final long MOST_COUNTED_MILLIS = 150;
  private static final long LONG_MILLIS = 1_000;

  /** A paused millisecond adds one to the debt, and another one takes one away. */
  private static final long LIMIT_MILLIS = 250;

  private long debtMillis;

  /** Takes the time that a sleep has really taken. Returns whether the process counts as pausing. */
  public boolean onSlept(long millis) {
    long pausedMillis = millis > LONG_MILLIS ? millis : Math.min(millis - SLEEP_MILLIS, MOST_COUNTED_MILLIS);
    debtMillis = Math.clamp(debtMillis + pausedMillis - SLEEP_MILLIS, 0, 2 * LIMIT_MILLIS);
    return debtMillis > LIMIT_MILLIS;
  }
}
