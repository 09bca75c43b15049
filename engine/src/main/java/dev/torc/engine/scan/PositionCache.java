package dev.torc.engine.scan;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The counts of a shard that have {@link Positions} or {@link ValueFilters}, within a limit of memory. Positions are
 * dear to make again. So small collections do not evict them, and the limit first takes only the filters or some cuts
 * from each collection in turn. With too many large collections, all walks get longer, and none has to read its whole
 * index.
 *
 * @param <I> identifies a collection
 */
final class PositionCache<I> {
  private record Held(CollectionCount count, long bytes) {}

  private final long maxBytes;
  /** The one that was used or coarsened last comes last. */
  private final SequencedMap<I, Held> held = new LinkedHashMap<>();
  private long bytes;

  PositionCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  long bytes() {
    return bytes;
  }

  /** Null if the collection has neither. */
  CollectionCount find(I id) {
    var found = held.isEmpty() ? null : held.get(id);
    return found == null ? null : found.count;
  }

  /** The count was used or changed. */
  void account(I id, CollectionCount count) {
    hold(id, count);
    while (bytes > maxBytes) {
      var eldest = held.firstEntry();
      var other = eldest.getValue().count;
      if (!other.dropFilters() && (other.positions() == null || !other.positions().coarsen())) {
        if (!eldest.getKey().equals(id)) {
          other.dropPositions();
        } else if (held.size() == 1) {
          return;
        }
      }
      hold(eldest.getKey(), other);
    }
  }

  private void hold(I id, CollectionCount count) {
    remove(id);
    if (count.positionBytes() > 0) {
      var now = new Held(count, count.memoryBytes() + count.positionBytes());
      held.put(id, now);
      bytes += now.bytes;
    }
  }

  void remove(I id) {
    var former = held.isEmpty() ? null : held.remove(id);
    bytes -= former == null ? 0 : former.bytes;
  }

  void clear() {
    held.clear();
    bytes = 0;
  }
}
