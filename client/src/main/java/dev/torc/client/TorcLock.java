package dev.torc.client;

import dev.torc.client.ClientCall.Safety;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A lock that this client has taken. The client renews it three times in each lease.
 *
 * <p>
 * A process may pause for longer than the lease, and work on beside the next holder. So pass the {@link #fencingToken}
 * to the protected resource, which must refuse a lower one than it has seen.
 */
public final class TorcLock {
  private static final String ACQUIRE = """
      if redis.call('EXISTS', KEYS[1]) == 1 then return false end
      local token = redis.call('INCR', KEYS[2])
      redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
      return token""";
  private static final int RENEWALS_OF_A_LEASE = 3;
  private static final long LONGEST_PAUSE_MILLIS = 100;

  private final Dispatcher dispatcher;
  private final String key;
  /** The value of the key. Unlike a fencing token, it does not return after the counter was deleted. */
  private final String holder = UUID.randomUUID().toString();
  private final Duration lease;
  private final Promise<Void> lost = NodeSocket.promise();
  private volatile long fencingToken;
  /** When the request was made that has last begun a lease. The node has begun it later. */
  private volatile long leasedNanos;
  private volatile boolean hasEnded;

  private TorcLock(Dispatcher dispatcher, String key, Duration lease) {
    this.dispatcher = dispatcher;
    this.key = key;
    this.lease = lease;
  }

  static Future<Optional<TorcLock>> acquire(Dispatcher dispatcher, String key, Duration lease, Duration wait) {
    var result = NodeSocket.<Optional<TorcLock>>promise();
    var lock = new TorcLock(dispatcher, key, lease);
    var taken = Promise.<Optional<TorcLock>>promise();
    taken.future().onComplete((found, failure) -> {
      if (failure != null || found.isEmpty()) {
        dispatcher.belongings.remove(lock);
      }
      result.complete(found, failure);
    });
    dispatcher.belongings.add(lock, () -> taken.future().compose(found -> {
      lock.lose();
      return lock.release();
    }));
    lock.attempt(System.nanoTime() + wait.toNanos(), taken);
    return result.future();
  }

  private void attempt(long endNanos, Promise<Optional<TorcLock>> result) {
    long askedNanos = System.nanoTime();
    submit(dispatcher.cluster.options().timeout, "EVAL", ACQUIRE, 2, key, key + ":fence", holder, lease.toMillis())
        .onComplete((token, failure) -> {
          if (failure != null) {
            result.fail(failure);
          } else if (!token.isNil()) {
            fencingToken = token.asLong();
            onLeased(askedNanos);
            result.complete(Optional.of(this));
          } else if (System.nanoTime() - endNanos >= 0) {
            result.complete(Optional.empty());
          } else {
            after(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE_MILLIS), () -> attempt(endNanos, result));
          }
        });
  }

  private void onLeased(long askedNanos) {
    leasedNanos = askedNanos;
    after((leftNanos() - lease.toNanos() + lease.toNanos() / RENEWALS_OF_A_LEASE) / 1_000_000, this::renew);
  }

  /** The request has the rest of the lease for its repetitions. */
  private void renew() {
    long askedNanos = System.nanoTime();
    if (!isHeld()) {
      lose();
      return;
    }
    submit(Duration.ofNanos(Math.max(1, leftNanos())), "SET", key, holder, "IFEQ", holder, "PX", lease.toMillis())
        .onComplete((reply, failure) -> {
          if (failure instanceof TorcException.Overloaded) {
            after(LONGEST_PAUSE_MILLIS, this::renew);
          } else if (failure != null || reply.isNil()) {
            lose();
          } else {
            onLeased(askedNanos);
          }
        });
  }

  private void lose() {
    if (!hasEnded) {
      hasEnded = true;
      dispatcher.belongings.remove(this);
      lost.tryComplete();
    }
  }

  private long leftNanos() {
    return lease.toNanos() - (System.nanoTime() - leasedNanos);
  }

  /** On the client's event loop, so a caller that blocks or ends does not stop the renewals. */
  private void after(long millis, Runnable step) {
    dispatcher.context.setTimer(Math.max(1, millis), timer -> step.run());
  }

  private Future<TorcReply> submit(Duration timeout, Object... words) {
    var call = new ClientCall(TorcCommand.words(words), TorcCommand.word(key), Safety.EXACTLY_ONCE, timeout);
    call.isCleanup = hasEnded;
    return dispatcher.submit(call);
  }

  /** Greater than the token of each earlier holder of this lock. */
  public long fencingToken() {
    return fencingToken;
  }

  /** Whether the lock is not released, and its lease has not ended by this client's clock. */
  public boolean isHeld() {
    return !hasEnded && leftNanos() > 0;
  }

  /** Succeeds if the lock ends without a release, because the client could not renew it or was closed. */
  public Future<Void> lost() {
    return lost.future();
  }

  /**
   * Ends the renewals, and frees the lock unless another client has it by now.
   *
   * @return whether this client still had the lock
   */
  public Future<Boolean> release() {
    hasEnded = true;
    dispatcher.belongings.remove(this);
    return submit(dispatcher.cluster.options().timeout, "DELIFEQ", key, holder).map(deleted -> deleted.asLong() == 1);
  }
}
