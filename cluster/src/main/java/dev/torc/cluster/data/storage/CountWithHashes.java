package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreAnswer.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Counts the keys of a database in each range, as {@link StoreStep.Count} does, and adds the hashes of the range in the
 * store's trees. Replicas with equal hashes hold the same writes there. It reads no record. Answered with
 * {@link Counts}. From format 7 on.
 *
 * @param replicas N of each tree; 0 is the ring's
 * @param ranges ascending
 */
public record CountWithHashes(int database, List<Integer> replicas, List<SlotRange> ranges) implements StoreStep {

  /** The hash of all records with one N in a range. */
  public interface Hashes {
    long of(int replicas, SlotRange range);
  }

  /** Other threads may write meanwhile. A count is read after its hashes, so it has each write that they have. */
  public Counts answer(StepContext context, Hashes trees, ToLongFunction<SlotRange> keys) {
    var parts = new ArrayList<Counts.Part>(ranges.size());
    for (var range : ranges) {
      if (isWhole(range, context)) {
        var hashes = replicas.stream().map(count -> trees.of(count, range)).toList();
        parts.add(new Counts.Part(keys.applyAsLong(range), hashes));
      } else {
        parts.add(Counts.Part.UNKNOWN);
      }
    }
    return new Counts(parts);
  }

  /** A replica that has lost its promises has lost its locks too, so it may miss a batch that is committed. */
  private static boolean isWhole(SlotRange range, StepContext context) {
    for (int slot = range.from(); slot <= range.to(); slot++) {
      if (!context.wholeness(slot).isWhole()) {
        return false;
      }
    }
    return true;
  }
}
