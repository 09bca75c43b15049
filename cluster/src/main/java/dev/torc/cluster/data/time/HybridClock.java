package dev.torc.cluster.data.time;

/**
 * A hybrid logical clock. Its readings follow the wall clock and always grow, also beyond every reading that was folded
 * in.
 *
 * <p>
 * Other machines may have a wrong clock. So a reading that is more than {@code maxSkewMillis} ahead is refused.
 * Otherwise one wrong clock would move all clocks of the cluster into the future for good. The data with that reading
 * is kept, and only the next dot of its own key is above it.
 *
 * <p>
 * After a restart, the clock starts above the ceiling that the last process reserved on disk. So it never repeats a
 * reading, even if the wall clock was set back.
 */
public final class HybridClock {
  private final long maxSkewMillis;
  private long last;

  /** @param floor all readings are above this one */
  public HybridClock(long floor, long maxSkewMillis) {
    this.last = floor;
    this.maxSkewMillis = maxSkewMillis;
  }

  /** A new reading, greater than all before. */
  public long tick(Moment now) {
    last = Math.max(last + 1, Hlc.atMillis(now.wallMillis()));
    return last;
  }

  /** Takes a reading of another clock. Returns false if it is too far ahead. */
  public boolean fold(long hlc, Moment now) {
    if (isTooFarAhead(hlc, now)) {
      return false;
    }
    last = Math.max(last, hlc);
    return true;
  }

  public boolean isTooFarAhead(long hlc, Moment now) {
    return Hlc.millis(hlc) > furthestMillis(now);
  }

  /** No right clock shows a later time. */
  public long furthestMillis(Moment now) {
    return now.wallMillis() + maxSkewMillis;
  }

  /** No right clock shows an earlier time. */
  public long earliestMillis(Moment now) {
    return now.wallMillis() - maxSkewMillis;
  }

  /** The greatest reading so far, own or folded in. */
  public long last() {
    return last;
  }
}
