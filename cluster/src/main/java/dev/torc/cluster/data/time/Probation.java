package dev.torc.cluster.data.time;

/** The time after a fault in which a node is not trusted yet. It doubles with each fault that soon follows another. */
public final class Probation {

  private static final long LONGEST_MILLIS = 32_000;

  private final Backoff backoff;
  private long millis;
  private long endMillis = Long.MIN_VALUE;

  public Probation(long firstMillis) {
    this.backoff = new Backoff(firstMillis, LONGEST_MILLIS);
  }

  /** The fault has begun, or still lasts. */
  public void onFault(Moment now) {
    if (now.steadyMillis() - LONGEST_MILLIS > endMillis) {
      backoff.reset();
    }
    millis = lasts(now) ? millis : backoff.nextMillis();
    endMillis = now.steadyMillis() + millis;
  }

  public boolean lasts(Moment now) {
    return now.steadyMillis() < endMillis;
  }
}
