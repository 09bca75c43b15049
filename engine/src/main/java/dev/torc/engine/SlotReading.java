package dev.torc.engine;

import dev.torc.cluster.time.Moment;
import dev.torc.engine.store.RocksReplicaStore;

/**
 * The reading of all records of a shard ({@code SlotRebuild}). It is due after an unclean stop, and as a regular check.
 */
final class SlotReading {
  /** After a clean stop, the slots have no filters of their records before the first check. */
  static final long EARLY_CHECK_MILLIS = 600_000;

  private final RocksReplicaStore store;
  private final long everyMillis;
  private volatile boolean wanted = true;
  private long checkAtMillis;
  private long earlyCheckAtMillis;

  SlotReading(RocksReplicaStore store, Moment now, long everyMillis) {
    this.store = store;
    this.everyMillis = everyMillis;
    this.checkAtMillis = now.steadyMillis() + everyMillis;
    this.earlyCheckAtMillis = now.steadyMillis() + EARLY_CHECK_MILLIS;
  }

  /**
   * Called by any thread if the database was opened again or keys have another N, so that slots may have to be read.
   */
  void again() {
    wanted = true;
  }

  boolean isDue(Moment now) {
    return wanted || now.steadyMillis() >= Math.min(checkAtMillis, earlyCheckAtMillis);
  }

  /** Returns how many records it has read; 0 if these were the last ones. */
  int perform(int records, Moment at) {
    long now = at.steadyMillis();
    if (now >= earlyCheckAtMillis) {
      earlyCheckAtMillis = Long.MAX_VALUE;
      checkAtMillis = store.wantsFilters() ? now : checkAtMillis;
    }
    if (now >= checkAtMillis) {
      checkAtMillis = now + everyMillis;
      store.beginCheck();
    }
    wanted = store.readOn(records);
    return wanted ? records : 0;
  }
}
