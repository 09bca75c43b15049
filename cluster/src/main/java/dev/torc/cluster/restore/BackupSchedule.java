package dev.torc.cluster.restore;

import java.util.OptionalLong;

/**
 * When backups are due. Any node may begin one, so no node is needed for it.
 *
 * @param everyMillis 0 for never
 * @param offsetMillis from midnight
 */
public record BackupSchedule(long everyMillis, long offsetMillis) {
  private static final long MOST_TURN_MILLIS = 300_000;
  private static final int TURNS = 3;

  /**
   * The time of the backup that this node should begin now. Three nodes take turns until one has succeeded.
   *
   * @param rank of this node among those that serve
   * @param coveredMillis when the newest backup was taken
   * @param triedMillis when this node last began one
   */
  public OptionalLong due(int rank, long coveredMillis, long triedMillis, long nowMillis) {
    if (everyMillis == 0) {
      return OptionalLong.empty();
    }
    long lateMillis = Math.floorMod(nowMillis - offsetMillis, everyMillis);
    long turnMillis = Math.min(MOST_TURN_MILLIS, everyMillis / TURNS);
    boolean hasTurn = lateMillis / turnMillis % TURNS == rank && triedMillis < nowMillis - lateMillis % turnMillis;
    return hasTurn && coveredMillis < nowMillis - lateMillis
        ? OptionalLong.of(nowMillis - lateMillis)
        : OptionalLong.empty();
  }
}
