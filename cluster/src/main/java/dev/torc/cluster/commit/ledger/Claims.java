package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.batch.HashedKeys;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.BatchStep;
import dev.torc.cluster.time.Moment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The keys that this replica keeps for requests that starve. A slow request finds its keys changed each time if another
 * executor writes them quickly. Anchors do not help it: both executors may have the same one.
 *
 * <p>
 * This only guides requests, so it is bounded and not stored.
 */
final class Claims {
  private static final int MOST = 64;
  private static final long LONGEST_MILLIS = 60_000;
  private static final Comparator<Held> OLDEST_FIRST = Comparator
      .comparingLong(Held::deadlineMillis).thenComparingLong(Held::request);

  /** A claim may name thousands of keys, so only their hashes are kept. */
  private record Held(long request, long deadlineMillis, int executor, LongPredicate hasHash, long untilMillis) {
    private boolean has(Key key) {
      return hasHash.test(HashedKeys.hash(key));
    }
  }

  /** The oldest first. */
  private final List<Held> held = new ArrayList<>();

  void put(BatchStep.Claim claim, Moment now) {
    held.removeIf(it -> it.request() == claim.request() || it.untilMillis <= now.steadyMillis());
    if (!claim.keys().isEmpty() && held.size() < MOST) {
      long[] hashes = claim.keys().stream().mapToLong(HashedKeys::hash).sorted().toArray();
      held.add(new Held(claim.request(), claim.deadlineMillis(), claim.executor(),
          hash -> Arrays.binarySearch(hashes, hash) >= 0,
          now.steadyMillis() + Math.min(claim.millis(), LONGEST_MILLIS)));
      held.sort(OLDEST_FIRST);
    }
  }

  /** Whether this executor claims the key. */
  boolean hasAny(int executor, Key key, Moment now) {
    return !held.isEmpty()
        && held.stream().anyMatch(it -> it.untilMillis > now.steadyMillis() && it.executor() == executor
            && it.has(key));
  }

  /** Whether the oldest claim of the key is that of another executor. */
  boolean isOfOther(int executor, Key key, Moment now) {
    for (int i = 0; i < held.size(); i++) {
      var it = held.get(i);
      if (it.untilMillis > now.steadyMillis() && it.has(key)) {
        return it.executor() != executor;
      }
    }
    return false;
  }

  /** Whether another executor claims the key, for an older request than any for which this one has a claim. */
  boolean keepFrom(int executor, Key key, Moment now) {
    for (int i = 0; i < held.size(); i++) {
      var it = held.get(i);
      if (it.untilMillis > now.steadyMillis() && (it.executor() == executor || it.has(key))) {
        return it.executor() != executor;
      }
    }
    return false;
  }
}
