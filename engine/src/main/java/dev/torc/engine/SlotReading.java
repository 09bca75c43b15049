package dev.torc.engine;

import dev.torc.cluster.time.Moment;
import dev.torc.engine.store.RocksReplicaStore;
import java.util.function.Supplier;

/**
 * Decides when a shard reads its records again ({@code SlotRebuild}). After an unclean stop it reads at once while the
 * shard is idle, and slowly while there are requests. A regular check of all records has long pauses between its parts,
 * because no request waits for it.
 */
final class SlotReading {
  private static final int LOOKS = 500;
  private static final int LOOKS_BESIDE_REQUESTS = 50;
  private static final int REST = 4;
  private static final long CHECK_REST_MILLIS = 20;
  /** After a clean stop, the slots have no filters of their records before the first check. */
  static final long EARLY_CHECK_MILLIS = 600_000;

  private final RocksReplicaStore store;
  private final Supplier<Moment> time;
  private final long everyMillis;
  private volatile boolean wanted = true;
  private long restUntilMillis;
  private long checkAtMillis;
  private long earlyCheckAtMillis;

  SlotReading(RocksReplicaStore store, Supplier<Moment> time, long everyMillis) {
    this.store = store;
    this.time = time;
    this.everyMillis = everyMillis;
    this.checkAtMillis = time.get().steadyMillis() + everyMillis;
    this.earlyCheckAtMillis = time.get().steadyMillis() + EARLY_CHECK_MILLIS;
  }

  /**
   * Called by any thread if the database was opened again or keys have another N, so that slots may have to be read.
   */
  void again() {
    wanted = true;
  }

  /** Whether more work is due at once. */
  boolean onTurn(boolean besideRequests) {
    var now = time.get().steadyMillis();
    if (now >= earlyCheckAtMillis) {
      earlyCheckAtMillis = Long.MAX_VALUE;
      checkAtMillis = store.wantsFilters() ? now : checkAtMillis;
    }
    if (now >= checkAtMillis) {
      checkAtMillis = now + everyMillis;
      store.beginCheck();
      wanted = true;
    }
    if (!wanted || now < restUntilMillis && (besideRequests || store.isChecking())) {
      return false;
    }
    wanted = store.readOn(besideRequests ? LOOKS_BESIDE_REQUESTS : LOOKS);
    long ended = time.get().steadyMillis();
    restUntilMillis = ended + REST * Math.max(1, ended - now) + (store.isChecking() ? CHECK_REST_MILLIS : 0);
    return wanted && !store.isChecking();
  }
}
