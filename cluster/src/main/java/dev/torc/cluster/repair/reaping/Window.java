package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.FarWrites;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Two {@link Census}es. The last one began later than any message from the time of the first one can arrive. A replica
 * that has held a tombstone since the first one has sent no older copy of the key that is still on its way.
 */
record Window(Census first, Census last) {
  /** Some slots with the same horizon. */
  record Part(List<SlotRange> ranges, long horizon) {}

  /** The replica's watermark at the begin of the window. */
  long watermark(NodeId replica) {
    return first.watermark(replica);
  }

  /**
   * Whether no hint can bring back what the record has deleted. It is older than the horizon of its {@link Part}, which
   * is enough for most keys.
   *
   * @param replicas N of the key; 0 is the ring's
   */
  boolean allows(Key key, int replicas, StoredRecord deleted) {
    long hlc = deleted.version().greatestHlc();
    if (replicas > 0 && !last.isWitnessed(key.slot(), replicas)) {
      return false;
    }
    return FarWrites.isAnyIn(deleted)
        ? hlc < least(Census::horizon)
        : replicas == 0 || hlc < least(census -> census.horizon(key.slot(), replicas));
  }

  /** Divides the ranges by their horizon. Slots in which nothing can be reaped are left out. */
  List<Part> parts(List<SlotRange> ranges, Ring ring) {
    var parts = new TreeMap<Long, List<SlotRange>>();
    if (first.isUniform() && last.isUniform()) {
      parts.put(least(Census::horizon), ranges);
    } else {
      for (var range : ranges) {
        for (int from = range.from(), end; from <= range.to(); from = end) {
          int slot = from;
          end = Math.min(range.to() + 1, ring.endOfKeepers(slot));
          parts.computeIfAbsent(least(census -> census.horizon(slot, 0)), horizon -> new ArrayList<>())
              .add(new SlotRange(slot, end - 1));
        }
      }
    }
    parts.remove(Census.NOTHING);
    return parts.entrySet().stream().map(part -> new Part(part.getValue(), part.getKey())).toList();
  }

  private long least(ToLongFunction<Census> horizon) {
    return Math.min(horizon.applyAsLong(first), horizon.applyAsLong(last));
  }
}
