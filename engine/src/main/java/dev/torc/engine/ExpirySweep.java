package dev.torc.engine;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.ExpiryListener;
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
 *
 * <p>
 * Each written record earns the sweep two values, for which it does not pause. So it keeps up with any rate of writes.
 */
final class ExpirySweep implements ExpiryListener {
  static final long EVERY_MILLIS = 100;
  private static final int LOOKS = 128;
  private static final int MOST_LOOKS = 8_192;
  private static final int FEWEST_LOOKS = 16;
  private static final long QUIET_MILLIS = 1_000;
  private static final int REST = 3;
  private static final int LOOKS_FOR_A_WRITE = 2;

  private final ReplicaStore store;
  private final Supplier<Moment> time;
  private final ExpiredKeys expired;
  private long dueAtMillis;
  private long quietFromMillis;
  /** Since the last turn with a sweep. */
  private long steps;
  /** The values that writes have earned since the sweep was last complete. */
  private long earned;
  /** Those of them since the last turn. A larger part would delay the next requests more than the last ones did. */
  private long justEarned;
  /** The collections of the last part. They are only reported, which costs no write, so the next part is larger. */
  private long reported;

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

  /** Requests have written so many records. */
  void onWrites(int records) {
    earned += (long) LOOKS_FOR_A_WRITE * records;
    justEarned += (long) LOOKS_FOR_A_WRITE * records;
  }

  /** Sweeps if that is due. Returns the time until the next turn; 0 if more work is due at once. */
  long onTurn() {
    var now = time.get();
    int most = Math.clamp(justEarned, LOOKS, MOST_LOOKS);
    justEarned = 0;
    if (now.steadyMillis() < dueAtMillis) {
      return dueAtMillis - now.steadyMillis();
    }
    boolean isQuiet = now.steadyMillis() >= quietFromMillis;
    long wanted = Math.max(Math.max(steps, earned), 2 * reported);
    int looks = Math.min(isQuiet ? LOOKS : Math.clamp(wanted, FEWEST_LOOKS, most), expired.room());
    steps = 0;
    reported = 0;
    boolean more = looks > 0 && store.sweepExpired(looks, now, this) == looks;
    long ended = time.get().steadyMillis();
    earned = more ? Math.max(0, earned - looks) : 0;
    long rest = !more ? EVERY_MILLIS : isQuiet || earned >= LOOKS ? 0 : REST * Math.max(1, ended - now.steadyMillis());
    dueAtMillis = ended + rest;
    return rest;
  }

  @Override
  public void onCollapsed(Key key, long atMillis) {
    expired.onCollapsed(key, atMillis);
  }

  @Override
  public void onOverdue(Key key, long atMillis) {
    reported++;
    expired.onOverdue(key, atMillis);
  }

  @Override
  public boolean isAwaited() { return expired.isAwaited(); }
}
