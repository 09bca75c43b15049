package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.ExpiryListener;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The keys that have expired, on their way from the shards to the node. The node wants strings only while clients can
 * get notifications or invalidations about them. It always wants collections, because it must delete them. Any thread
 * may use it.
 */
public final class ExpiredKeys implements ExpiryListener {
  /** The shards expire no further values while so many keys wait. */
  static final int MOST = 50_000;
  private static final int MOST_OVERDUE = 10_000;

  private final ConcurrentLinkedQueue<Expired> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();
  private final ArrayBlockingQueue<Expired> overdue = new ArrayBlockingQueue<>(MOST_OVERDUE);
  private volatile BooleanSupplier isWanted = () -> false;

  public void want(BooleanSupplier wanted) {
    isWanted = wanted;
  }

  @Override
  public boolean isAwaited() { return isWanted.getAsBoolean(); }

  int room() {
    return Math.min(overdue.remainingCapacity(),
        isAwaited() ? Math.max(0, MOST - size.get()) : Integer.MAX_VALUE);
  }

  @Override
  public void onCollapsed(Key key, long atMillis) {
    if (isAwaited()) {
      size.incrementAndGet();
      waiting.add(new Expired(key, atMillis));
    }
  }

  public Optional<Expired> next() {
    var next = waiting.poll();
    if (next != null) {
      size.decrementAndGet();
    }
    return Optional.ofNullable(next);
  }

  /** If another shard has taken the last room, the key is reported again later. */
  @Override
  public void onOverdue(Key key, long atMillis) {
    overdue.offer(new Expired(key, atMillis));
  }

  /** The next collection that a batch must look at. */
  public Optional<Expired> nextOverdue() {
    return Optional.ofNullable(overdue.poll());
  }

  /** When the key expired that {@link #next} would return; {@link Long#MAX_VALUE} if there is none. */
  public long nextMillis() {
    return waiting.peek() instanceof Expired first ? first.atMillis() : Long.MAX_VALUE;
  }

  /** The same for {@link #nextOverdue}. */
  public long nextOverdueMillis() {
    return overdue.peek() instanceof Expired first ? first.atMillis() : Long.MAX_VALUE;
  }
}
