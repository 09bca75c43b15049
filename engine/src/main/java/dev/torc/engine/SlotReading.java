package dev.torc.engine;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.store.RocksReplicaStore;

/**
 * The reading of all records of a shard ({@code SlotRebuild}). It is due after an unclean stop, and as a regular check.
 */
final class SlotReading {
  /** How often filters of records are renewed. After a clean stop, the slots have none until then. */
  static final long FILTERS_MILLIS = 600_000;

  private final RocksReplicaStore store;
  private final long everyMillis;
  private volatile boolean wanted = true;
  private boolean isReading;
  private long checkAtMillis;
  private long filtersAtMillis;

  SlotReading(RocksReplicaStore store, Moment now, long everyMillis) {
    this.store = store;
    this.everyMillis = everyMillis;
    this.checkAtMillis = now.steadyMillis() + everyMillis;
    this.filtersAtMillis = now.steadyMillis() + FILTERS_MILLIS;
  }

  /**
   * Called by any thread if the database was opened again or keys have another N, so that slots may have to be read.
   */
  void again() {
    wanted = true;
  }

  boolean isDue(Moment now) {
    return wanted || now.steadyMillis() >= Math.min(checkAtMillis, filtersAtMillis);
  }

  /** Returns how many records it has read; 0 if these were the last ones. */
  int perform(int records, Moment at) {
    long now = at.steadyMillis();
    if (now >= checkAtMillis && !isReading) {
      checkAtMillis = now + everyMillis;
      store.beginCheck();
    }
    if (now >= filtersAtMillis) {
      filtersAtMillis = now + FILTERS_MILLIS;
      store.renewFilters();
    }
    isReading = store.readOn(records);
    wanted = isReading;
    return wanted ? records : 0;
  }
}
