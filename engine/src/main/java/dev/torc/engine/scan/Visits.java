package dev.torc.engine.scan;

import dev.torc.cluster.data.time.Moment;
import dev.torc.protocol.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps one {@link Visit} for each collection in the {@link ExpiryIndex}. A further one overwrites the entry that
 * waits, and marks it as repeated. The waiting entries are only cached. After a restart or an eviction a collection may
 * have several, which merge when they are due.
 */
public final class Visits {
  private static final long SECOND = 1_000;
  private static final long MAX_CACHED_BYTES = 1 << 20;
  private static final int OBJECT_BYTES = 300;

  record Planned(Visit visit, long atMillis) {
    private long bytes() {
      return (long) OBJECT_BYTES + visit.collection().bytes().size() + visit.fromOrder().map(Bytes::size).orElse(0);
    }
  }

  // The keys are those of Visit.anew.
  private final Map<Visit, Planned> waiting = new LinkedHashMap<>();
  private final Map<Visit, Planned> unwritten = new LinkedHashMap<>();
  private long cachedBytes;

  public void planNow(Visit visit, Moment now) {
    plan(visit, now.wallMillis());
  }

  /** In one to two seconds. Meanwhile a node that has sent deleted elements finds that they have arrived. */
  public void planSoon(Visit visit, Moment now) {
    plan(visit, (now.wallMillis() / SECOND + 2) * SECOND);
  }

  /** Returns the visit to perform for an entry that the next commit deletes. Empty if another entry takes its work. */
  public Optional<Visit> take(Visit stored, long atMillis) {
    var known = find(stored);
    if (known != null && (known.atMillis != atMillis || known.visit.fromPlace() != stored.fromPlace())) {
      plan(stored, known.atMillis);
      return Optional.empty();
    }
    unwritten.remove(stored.anew());
    evict(stored.anew());
    return Optional.of(known == null || known.visit.equals(stored) ? stored : stored.repeated());
  }

  /** The entries that the present commit must write. */
  List<Planned> takeUnwritten() {
    if (unwritten.isEmpty()) {
      return List.of();
    }
    var taken = List.copyOf(unwritten.values());
    unwritten.clear();
    return taken;
  }

  private void plan(Visit visit, long atMillis) {
    var known = find(visit);
    var planned = known == null
        ? new Planned(visit, atMillis)
        : new Planned(known.visit.repeated(), Math.min(atMillis, known.atMillis));
    evict(visit.anew());
    unwritten.put(visit.anew(), planned);
    waiting.put(visit.anew(), planned);
    cachedBytes += planned.bytes();
    while (cachedBytes > MAX_CACHED_BYTES) {
      evict(waiting.keySet().iterator().next());
    }
  }

  /** Null if no entry is known. */
  private Planned find(Visit visit) {
    return waiting.getOrDefault(visit.anew(), unwritten.get(visit.anew()));
  }

  private void evict(Visit key) {
    var evicted = waiting.remove(key);
    cachedBytes -= evicted == null ? 0 : evicted.bytes();
  }
}
