package dev.torc.protocol.command.option;

/**
 * Which expiry times EXPIRE and similar commands may replace. If all are false, they may replace any. NX excludes all
 * others, and GT excludes LT.
 *
 * @param nx sets the time only if the key has none
 * @param xx sets the time only if the key has one
 * @param gt sets the time only if it is later than the old one
 * @param lt sets the time only if it is earlier than the old one
 */
public record ExpireRule(boolean nx, boolean xx, boolean gt, boolean lt) {
  public static final ExpireRule ANY = new ExpireRule(false, false, false, false);

  public ExpireRule {
    if (nx && (xx || gt || lt) || gt && lt) {
      throw new IllegalArgumentException("nx, xx, gt, lt = " + nx + ", " + xx + ", " + gt + ", " + lt);
    }
  }

  /**
   * For GT and LT, a key without an expiry time counts as one that expires at the end of time.
   *
   * @param currentUnixMillis 0 if the key has none
   */
  public boolean allows(long currentUnixMillis, long newUnixMillis) {
    boolean never = currentUnixMillis == 0;
    return !(nx && !never || xx && never || gt && (never || newUnixMillis <= currentUnixMillis)
        || lt && !never && newUnixMillis >= currentUnixMillis);
  }
}
