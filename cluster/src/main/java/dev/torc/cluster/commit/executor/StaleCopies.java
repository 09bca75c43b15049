package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Moment;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys in which the store of an executor's node may differ from the majority. The executor fetches them, as if it
 * were no replica. A store that takes no writes cannot be repaired, so after its first difference all keys count.
 *
 * <p>
 * It is immutable, because a round reads it on another thread.
 *
 * @param failsUntilMillis until this steady time, the store counts as one that takes no writes
 */
record StaleCopies(Set<Key> keys, long failsUntilMillis, boolean hasDiffered) {
  static final StaleCopies NONE = new StaleCopies(Collections.emptySet(), Long.MIN_VALUE, false);

  private static final long FAILURE_MILLIS = 2_000;

  boolean contains(Key key, Moment now) {
    return (hasDiffered && now.steadyMillis() < failsUntilMillis) || keys.contains(key);
  }

  StaleCopies afterFailedWrite(Moment now) {
    return new StaleCopies(keys, now.steadyMillis() + FAILURE_MILLIS,
        hasDiffered && now.steadyMillis() < failsUntilMillis);
  }

  /** @param own the keys in which other replicas have differed from what this store holds */
  StaleCopies afterDifference(List<Key> own) {
    var more = new LinkedHashSet<>(keys);
    more.addAll(own);
    return new StaleCopies(more, failsUntilMillis, true);
  }

  StaleCopies afterRepair(Key key) {
    var fewer = new LinkedHashSet<>(keys);
    fewer.remove(key);
    return new StaleCopies(fewer, failsUntilMillis, hasDiffered);
  }
}
