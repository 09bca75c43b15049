package dev.torc.cluster.commit.executor;

/** Where the time of one {@link Execution} has gone. All moments are in steady time. */
final class AttemptTimes {
  private final long arrivedMillis;
  /** The executor's {@link Executor#ranMillis} when the request arrived. */
  private final long ranBeforeMillis;
  /** When the request has arrived, or its last round has ended. */
  private long queuedMillis;
  /** When it has arrived, or has failed last. */
  private long triedSinceMillis;
  /** When it has arrived, or has met its last conflict. */
  private long overtakenMillis;
  private long lastRunMillis;
  private long maxWorkMillis;

  AttemptTimes(long nowMillis, long ranMillis) {
    arrivedMillis = nowMillis;
    ranBeforeMillis = ranMillis;
    queuedMillis = nowMillis;
    triedSinceMillis = nowMillis;
    overtakenMillis = nowMillis;
  }

  long ageMillis(long nowMillis) {
    return nowMillis - arrivedMillis;
  }

  long queuedMillis(long nowMillis) {
    return nowMillis - queuedMillis;
  }

  /** How long the executor has run any rounds since the request arrived. */
  long inRoundsMillis(long ranMillis) {
    return ranMillis - ranBeforeMillis;
  }

  /** The wait that another executor might not have. That one would run the same rounds, and meet the same conflicts. */
  long ownWaitMillis(long nowMillis, long ranMillis) {
    return Math.min(ageMillis(nowMillis) - inRoundsMillis(ranMillis), nowMillis - overtakenMillis);
  }

  /** The longest time that one attempt has needed for its run and its pieces. */
  long maxWorkMillis() {
    return maxWorkMillis;
  }

  void onRan(long fromMillis, long toMillis) {
    queuedMillis = toMillis;
    lastRunMillis = toMillis - fromMillis;
    maxWorkMillis = Math.max(maxWorkMillis, lastRunMillis);
  }

  /** A majority has taken the pieces of the last run for this time. */
  void onStaged(long millis) {
    maxWorkMillis = Math.max(maxWorkMillis, lastRunMillis + millis);
  }

  /** Returns how long the attempt has taken. */
  long onFailed(long nowMillis, boolean isOvertaken) {
    long tookMillis = nowMillis - triedSinceMillis;
    triedSinceMillis = nowMillis;
    overtakenMillis = isOvertaken ? nowMillis : overtakenMillis;
    return tookMillis;
  }
}
