package dev.torc.engine;

import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.time.Moment;

/**
 * The removal of a shard's expired values. It is due every 100 ms, and stays due while more values have expired. No
 * request needs it, because an expired value already reads as absent. It waits while the node announces expired keys
 * more slowly than they expire.
 */
final class ExpirySweep {
  static final long EVERY_MILLIS = 100;

  /** A sweep opens a cursor for each bucket. If no client listens, more values share that cost. */
  private static final long UNAWAITED_MILLIS = 400;

  private final ReplicaStore store;
  private final ExpiredKeys expired;
  private long dueAtMillis;

  ExpirySweep(ReplicaStore store, ExpiredKeys expired) {
    this.store = store;
    this.expired = expired;
  }

  boolean isDue(Moment now) {
    return now.steadyMillis() >= dueAtMillis;
  }

  /** Returns how many values it has read. */
  int perform(int maxValues, Moment now) {
    int limit = Math.min(maxValues, expired.room());
    int values = limit == 0 ? 0 : store.sweepExpired(limit, now, expired);
    dueAtMillis = now.steadyMillis() + (values > 0 && values == limit ? 0 : pauseMillis(values));
    return values;
  }

  private long pauseMillis(int values) {
    return values == 0 || expired.isAwaited() ? EVERY_MILLIS : UNAWAITED_MILLIS;
  }
}
