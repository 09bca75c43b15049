package dev.torc.cluster.restore;

import dev.torc.protocol.command.KvCommand;
import java.util.Map;
import java.util.TreeMap;

/**
 * How long the nodes may hold their votes in each attempt of one backup. A node ends its hold by itself after that
 * time, so the loss of another node or of the leader costs clients no more. The attempt is then repeated.
 *
 * <p>
 * A hold must last for one commit and one round trip of the leader. If short holds keep failing although no node was
 * lost, they grow with the time that was needed, but only as far as the round trips explain it. Any other cause, such
 * as a slow disk or the merge of a large batch, makes the backup wait, and not the clients.
 */
public final class BackupHolds {
  /** With the pause of a refused request and its commit, a client waits for less than a second. */
  public static final int SHORT_MILLIS = 700;
  public static final int MAX_MILLIS = KvCommand.BackupHold.MAX_MILLIS;
  /** The first pause between two attempts, so that no request waits for two holds. */
  public static final int PAUSE_MILLIS = 1_000;
  /** With their pauses, they take more than half an hour. */
  public static final int MAX_ATTEMPTS = 80;
  private static final int MAX_PAUSE_MILLIS = 30_000;
  private static final int SHORT_ATTEMPTS = 4;
  /** One is for the orders. A commit takes two between nodes, which are at most twice as far from each other. */
  private static final int ROUND_TRIPS = 5;

  /** The least one to each node. A busy node answers late, but is not far. */
  private final Map<String, Long> roundTripMillis = new TreeMap<>();
  private int millis = SHORT_MILLIS;
  private int failures;

  public int millis() {
    return millis;
  }

  /** Before the next attempt. It grows, because each attempt delays the clients. */
  public int pauseMillis() {
    return Math.clamp((long) PAUSE_MILLIS * (failures - SHORT_ATTEMPTS), PAUSE_MILLIS, MAX_PAUSE_MILLIS);
  }

  /** The node has answered a question that needs no work. */
  public void onRoundTrip(String node, long tookMillis) {
    roundTripMillis.merge(node, tookMillis, Math::min);
  }

  /** Whether a further failure shows that the cause is no accident. */
  boolean keepsFailing() {
    return failures >= SHORT_ATTEMPTS - 1;
  }

  /**
   * A hold has ended too early, and no node was lost. Returns whether another attempt is worth it.
   *
   * @param tookMillis until the last node had answered the order to hold
   */
  public boolean onTooShort(long tookMillis) {
    if (++failures >= SHORT_ATTEMPTS) {
      long explainedMillis = ROUND_TRIPS * roundTripMillis.values().stream().reduce(0L, Math::max);
      millis = Math.clamp(Math.min(explainedMillis, Math.max(millis, tookMillis) * 3 / 2), SHORT_MILLIS, MAX_MILLIS);
    }
    return failures < MAX_ATTEMPTS;
  }
}
