package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.time.Moment;
import java.util.List;

/**
 * One shard of a replica's storage. It serves its own slots and is called by one thread.
 *
 * <p>
 * It guarantees:
 * <ul>
 * <li>Steps take effect in order, each atomically.
 * <li>A step that {@link StoreStep#isSynced()} is answered when everything so far is on disk.
 * <li>A step that was answered with {@code Failed} does not change what later steps read in this process.
 * <li>After a possible loss of an acknowledged step, the store stamps writes under new actors.
 * </ul>
 * It does <b>not</b> guarantee more:
 * <ul>
 * <li>An answer may take long.
 * <li>An answered write may not be on disk yet, unless the store always syncs. A power cut can take the last second of
 * writes; a crash of the process cannot.
 * <li>A failed step may leave a trace that appears after a restart.
 * </ul>
 */
public interface ReplicaStore {

  /**
   * Performs the steps in order. The answers have the same order. They are returned when all steps are as durable as
   * the store is set to make them.
   */
  List<StoreAnswer> perform(List<StoreStep> steps, Moment now);

  /**
   * Replaces up to {@code limit} expired strings by tombstones, and reports expired collections and fields. It also
   * drops elements that a deletion of their key has removed. Returns how many values it looked at.
   */
  int sweepExpired(int limit, Moment now, ExpiryListener listener);

  default int sweepExpired(int limit, Moment now) {
    return sweepExpired(limit, now, (key, atMillis) -> {});
  }
}
