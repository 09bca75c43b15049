package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.HashedKeys;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.time.Moment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The keys that this replica keeps for requests that starve. A slow request finds its keys changed each time if another
 * executor writes them quickly. Anchors do not help it: both executors may have the same one.
 *
 * <p>
 * This only guides requests, so it is bounded and not stored.
 */
final class Claims {
  private static final int MAX_CLAIMS = 128;
  private static final long LONGEST_MILLIS = 60_000;
  private static final Comparator<Held> PRECEDENCE = Comparator.comparing((Held it) -> it.kind != Conflict.Kind.LONG)
      .thenComparingLong(Held::deadlineMillis).thenComparingLong(Held::request);

  /** A claim may name thousands of keys, so only their hashes are kept. */
  private record Held(long request, Conflict.Kind kind, long deadlineMillis, int executor, LongPredicate hasHash,
      long untilMillis) {
    private boolean has(Key key) {
      return hasHash.test(HashedKeys.hash(key));
    }
  }

  /** Those of long requests come first, and then the older ones. */
  private final List<Held> held = new ArrayList<>();

  /** @param kind of the conflicts that it causes */
  void put(BatchStep.Claim claim, Conflict.Kind kind, Moment now) {
    held.removeIf(it -> it.request() == claim.request() || it.untilMillis <= now.steadyMillis());
    if (!claim.keys().isEmpty()) {
      long[] hashes = claim.keys().stream().mapToLong(HashedKeys::hash).sorted().toArray();
      held.add(new Held(claim.request(), kind, claim.deadlineMillis(), claim.executor(),
          hash -> Arrays.binarySearch(hashes, hash) >= 0,
          now.steadyMillis() + Math.min(claim.millis(), LONGEST_MILLIS)));
      held.sort(PRECEDENCE);
      held.subList(Math.min(held.size(), MAX_CLAIMS), held.size()).clear();
    }
  }

  /**
   * The conflict of a write, if the first claim of its key is that of another executor. A short request shares its
   * batch with others. So its claim lets all writes of its executor pass the later claims.
   */
  Optional<Conflict.Kind> objection(int executor, Key key, Moment now) {
    for (int i = 0; i < held.size(); i++) {
      var it = held.get(i);
      boolean isOwn = it.executor == executor;
      if (it.untilMillis > now.steadyMillis() && ((isOwn && it.kind != Conflict.Kind.LONG) || it.has(key))) {
        return isOwn ? Optional.empty() : Optional.of(it.kind);
      }
    }
    return Optional.empty();
  }
}
