package dev.torc.cluster.repair.migration;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The transactions of format 1 or 2 that were committed when the copies were taken, but whose writes were not yet at
 * all of their keys. {@link #learn} must get every key before {@link #settle} gets the first one. Batches need nothing
 * of this, because all have ended before the first node is copied.
 */
public final class Decisions {
  private final TreeMap<Key, List<FormerState.Write>> writes = new TreeMap<>();

  public void learn(FormerState state) {
    state.commits()
        .forEach(write -> writes.computeIfAbsent(write.key(), key -> new ArrayList<>()).add(write));
  }

  /** The record of a key after all transactions. */
  public StoredRecord settle(Key key, StoredRecord record, FormerState state) {
    return state.stage() == FormerState.Stage.FINISHED || FormerState.isOutdatedBy(record)
        ? record
        : record.merge(state.completed(key, writes.getOrDefault(key, List.of())));
  }
}
