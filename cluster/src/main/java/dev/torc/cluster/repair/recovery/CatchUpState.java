package dev.torc.cluster.repair.recovery;

/**
 * The progress of catching up.
 *
 * @param slots how many slots this node holds; 0 if all are whole
 * @param pending how many of them are not whole yet
 * @param records how many were copied since the process started
 * @param sinceMillis wall time at which this process started to catch up; 0 if all slots are whole
 * @param isWaiting whether too few other replicas can be reached, or the slots have no proof
 * @param soleSlots how many slots have caught up since the process started, although their keys with N 1 may be lost
 */
public record CatchUpState(int slots, int pending, long records, long sinceMillis, boolean isWaiting, int soleSlots) {
  public static final CatchUpState NONE = new CatchUpState(0, 0, 0, 0, false, 0);
}
