package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.time.Moment;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The time up to which the store has merged each committed batch that this replica has voted for, or ever will.
 *
 * <p>
 * A batch that is slow to arrive may find its commit time closed, and so may each repetition. So after a refusal, the
 * replica closes nothing further until it has a batch with that request.
 */
final class ClosedTime {
  private static final long MAX_PAUSE_MILLIS = 60_000;
  private static final int MAX_AWAITED = 64;

  private final Entries entries;
  /** For the first request of each refused batch: the steady time until which its repetition is awaited. */
  private final Map<Long, Long> awaited = new LinkedHashMap<>();
  /** No new yes has a commit time up to this one. */
  private long refusedMillis;
  /** Not later than {@link #refusedMillis}. */
  private long closedMillis;

  ClosedTime(Entries entries) {
    this.entries = entries;
  }

  /** As {@link Ledger#close(long)}. */
  long close(long millis) {
    awaited.keySet().removeIf(request -> entries.findByRequest(request) != null);
    if (awaited.isEmpty()) {
      refusedMillis = Math.max(refusedMillis, millis);
    }
    long settledMillis = refusedMillis;
    for (var it : entries.locking()) {
      settledMillis = Math.min(settledMillis, it.header().timeMillis() - 1);
    }
    closedMillis = Math.max(closedMillis, settledMillis);
    return closedMillis;
  }

  /** As {@link Ledger#reopenTimes}. */
  void reopen() {
    refusedMillis = 0;
    closedMillis = 0;
  }

  boolean refuses(Batch batch, Moment now) {
    var header = batch.header();
    if (refusedMillis == 0 || header.timeMillis() > refusedMillis) {
      return false;
    }
    if (awaited.size() < MAX_AWAITED) {
      awaited.put(batch.replies().isEmpty() ? header.id() : batch.replies().getFirst().request(),
          now.steadyMillis() + Math.min(header.deadlineMillis() - now.wallMillis(), MAX_PAUSE_MILLIS));
    }
    return true;
  }

  boolean isPaused() { return !awaited.isEmpty(); }

  void dropExpired(Moment now) {
    if (isPaused()) {
      awaited.values().removeIf(untilMillis -> untilMillis <= now.steadyMillis());
    }
  }
}
