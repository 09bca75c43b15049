package dev.torc.engine;

import dev.torc.cluster.storage.ReplicaStore;
import dev.torc.cluster.time.Moment;
import java.util.function.Supplier;

/**
 * Decides when a shard removes expired values: every 100 ms, and without a pause while more are due. No request waits
 * for the sweep, because an expired value already reads as absent.
 *
 * <p>
 * For a second after each request, the sweep pauses three times as long as it worked, also while the shard is idle.
 * Otherwise nearly every request would find it at work. It then takes one value for each step that the shard has
 * performed meanwhile, within limits. It also waits while the node announces expired keys more slowly than they expire.
 */
final class ExpirySweep {
  static final long EVERY_MILLIS = 100;
  private static final int LOOKS = 128;
  private static final int FEWEST_LOOKS = 16;
  private static final long QUIET_MILLIS = 1_000;
  private static final int REST = 3;

  private final ReplicaStore store;
  private final Supplier<Moment> time;
  private final ExpiredKeys expired;
  private long dueAtMillis;
  private long quietFromMillis;
  /** Since the last turn with a sweep. */
  private long steps;

  ExpirySweep(ReplicaStore store, Supplier<Moment> time, ExpiredKeys expired) {
    this.expired = expired;
    this.store = store;
    this.time = time;
  }

  /** The shard has performed so many steps of requests. */
  void onRequests(int newSteps, Moment now) {
    steps += newSteps;
    quietFromMillis = now.steadyMillis() + QUIET_MILLIS;
  }

  /** Sweeps if that is due. Returns the time until the next turn; 0 if more work is due at once. */
  long onTurn() {
    var now = time.get();
    if (now.steadyMillis() < dueAtMillis) {
      return dueAtMillis - now.steadyMillis();
    }
    boolean isQuiet = now.steadyMillis() >= quietFromMillis;
    int looks = Math.min(isQuiet ? LOOKS : Math.clamp(steps, FEWEST_LOOKS, LOOKS), expired.room());
    steps = 0;
    boolean more = looks > 0 && store.sweepExpired(looks, now, expired) == looks;
    long ended = time.get().steadyMillis();
    long rest = !more ? EVERY_MILLIS : isQuiet ? 0 : REST * Math.max(1, ended - now.steadyMillis());
    dueAtMillis = ended + rest;
    return rest;
  }
}
