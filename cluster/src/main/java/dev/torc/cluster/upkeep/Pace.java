package dev.torc.cluster.upkeep;

/**
 * When a background task may send its next request. Two limits apply: a {@link DelayWindow} of open requests, and a
 * number of bytes a second. After a slow or lost answer the task also pauses.
 */
public final class Pace {
  /** As the limit of bytes: none but the {@link SpareRate}. */
  public static final long SPARE = Long.MAX_VALUE;

  static final int FIRST = 8;
  private static final long SLACK_MILLIS = 10;
  /** Unused bytes of a longer time would leave at once, and requests would wait behind them. */
  private static final double SAVED_SECONDS = 0.02;
  /**
   * The byte rate rises to its limit over this time. Code that has not run for long is compiled first, here and at the
   * peers. A slow start spreads that load, which requests would feel.
   */
  static final long START_MILLIS = 4_000;
  static final double START_PART = 1 / 16.0;
  /** After so long without a request, the byte rate starts low again. */
  private static final long IDLE_MILLIS = 60_000;
  /** By how much the byte limit rises for urgent work. */
  static final int HURRY = 4;
  /**
   * Requests with fewer bytes on average are not what makes a store slow. Some of them may always be open for a replica
   * that catches up, and without a configured limit. Otherwise a busy machine would take almost empty slots one by one.
   */
  private static final double LIGHT_BYTES = 2 << 10;
  static final int LIGHT_OPEN = 8;
  /** The weight of the latest request in that average. */
  private static final double WEIGHT = 1 / 16.0;

  private final long configured;
  private final boolean isNeeded;
  private long maxBytesPerSecond;
  private final DelayWindow window = new DelayWindow(FIRST, SLACK_MILLIS);
  private final SpareRate spare = new SpareRate();
  private int open;
  private double room;
  private double bytesOfARequest;
  private long filledAtMillis;
  private long restUntilMillis;
  private long startedMillis;
  private long answeredMillis = -IDLE_MILLIS;
  private boolean hurries;

  public Pace(long maxBytesPerSecond) {
    this(maxBytesPerSecond, false);
  }

  /** @param isNeeded whether a replica counts in no quorum until the work is done */
  public Pace(long maxBytesPerSecond, boolean isNeeded) {
    this.isNeeded = isNeeded;
    this.configured = maxBytesPerSecond;
    this.maxBytesPerSecond = maxBytesPerSecond;
    this.room = limit() * START_PART * SAVED_SECONDS;
  }

  /** @param bytesPerSecond the new limit; 0 for the one of the constructor */
  public void limitTo(long bytesPerSecond) {
    maxBytesPerSecond = bytesPerSecond == 0 ? configured : bytesPerSecond;
  }

  public boolean mayAsk(long nowMillis) {
    if (open == 0 && nowMillis - answeredMillis >= IDLE_MILLIS) {
      startedMillis = nowMillis;
    }
    if (room <= 0 && isCalm(nowMillis)) {
      spare.onLimiting(nowMillis - filledAtMillis);
    }
    double rate = bytesPerSecond(nowMillis);
    room = Math.min(room + (nowMillis - filledAtMillis) * rate / 1e3, rate * SAVED_SECONDS);
    filledAtMillis = nowMillis;
    return room > 0 && isCalm(nowMillis);
  }

  /** As {@link #mayAsk}, without the limit of bytes. */
  public boolean isCalm(long nowMillis) {
    return open < window.size() && nowMillis >= restUntilMillis
        || ((isNeeded || maxBytesPerSecond == SPARE) && bytesOfARequest < LIGHT_BYTES && open < LIGHT_OPEN);
  }

  /** The present byte limit. It is lower than the configured one after a start. */
  public double bytesPerSecond(long nowMillis) {
    return limit() * Math.min(1, START_PART + (nowMillis - startedMillis) / (double) START_MILLIS);
  }

  private double limit() {
    return maxBytesPerSecond == SPARE ? spare.bytesPerSecond() : (double) maxBytesPerSecond;
  }

  public void onAsked() {
    open++;
    bytesOfARequest *= 1 - WEIGHT;
  }

  /** @param tookMillis from the request to its answer */
  public void onAnswered(long tookMillis, boolean isLost, long nowMillis) {
    open--;
    answeredMillis = nowMillis;
    if (!window.onAnswered(tookMillis, isLost, 1 / window.size())) {
      spare.onSlowAnswer(nowMillis);
      restUntilMillis = nowMillis + Math.min(1_000, 2 * tookMillis);
    }
  }

  /** An answer that had to wait for the disk. Its time does not tell how busy the store is. */
  public void onSynced(long nowMillis) {
    open--;
    answeredMillis = nowMillis;
  }

  /** Raises the byte limit for urgent work, or lowers it again. The window stays, so requests do not slow down. */
  public void hurry(boolean inAHurry) {
    hurries = inAHurry;
  }

  /** Counts bytes that were sent or received, or will be. */
  public void onBytes(long bytes) {
    bytesOfARequest += WEIGHT * bytes;
    room -= hurries ? (double) bytes / HURRY : bytes;
  }
}
