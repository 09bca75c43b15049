package dev.torc.cluster.data.time;

/**
 * Readings of a hybrid logical clock in one long: 48 bits of milliseconds since 1970 and 16 bits of counter. They are
 * ordered as numbers, and 0 is before all (Kulkarni et al., "Logical Physical Clocks", 2014).
 */
public final class Hlc {
  public static final int COUNTER_BITS = 16;

  private Hlc() {}

  /** The first reading within the millisecond. */
  public static long atMillis(long millis) {
    return millis << COUNTER_BITS;
  }

  public static long millis(long hlc) {
    return hlc >>> COUNTER_BITS;
  }
}
