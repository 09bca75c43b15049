package dev.torc.cluster.restore;

import dev.torc.protocol.command.KvCommand;

/**
 * How long the nodes may hold their votes in each attempt of one backup. A node ends its hold by itself after that
 * time, so the loss of another node or of the leader costs clients no more. The attempt is then repeated.
 *
 * <p>
 * A hold must last for one commit and one round trip of the leader. If short holds keep failing although no node was
 * lost, the cluster is slower than they allow, and they grow with the time that it has needed.
 */
public final class BackupHolds {
  /** With the pause of a refused request and its commit, a client waits for less than a second. */
  public static final int SHORT_MILLIS = 700;
  public static final int MAX_MILLIS = KvCommand.BackupHold.MAX_MILLIS;
  /** Between two attempts, so that no request waits for two holds. */
  public static final int PAUSE_MILLIS = 1_000;
  private static final int SHORT_ATTEMPTS = 4;

  private int millis = SHORT_MILLIS;
  private int failures;

  public int millis() {
    return millis;
  }

  /** Whether a further failure makes the holds longer than {@link #SHORT_MILLIS}. */
  boolean isLastShort() {
    return failures == SHORT_ATTEMPTS - 1;
  }

  /**
   * A hold has ended too early, and no node was lost. Returns whether another attempt is worth it.
   *
   * @param tookMillis until the last node had answered the order to hold
   */
  public boolean onTooShort(long tookMillis) {
    boolean wasLongest = millis == MAX_MILLIS;
    if (++failures >= SHORT_ATTEMPTS) {
      millis = (int) Math.min(MAX_MILLIS, Math.max(millis, tookMillis) * 3 / 2);
    }
    return !wasLongest;
  }
}
