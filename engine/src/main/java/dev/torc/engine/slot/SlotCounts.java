package dev.torc.engine.slot;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The number of keys with a value in each slot. Only a slot's shard writes the slot; any thread reads it. A slot that
 * is not counted yet is marked as such.
 */
public final class SlotCounts {
  public static final long UNCOUNTED = -1;

  private final AtomicLongArray counts = new AtomicLongArray(Slot.COUNT);

  static SlotCounts zero() {
    return new SlotCounts();
  }

  /** @throws dev.torc.protocol.binary.MalformedException if these are not {@link #bytes} */
  static SlotCounts parse(byte[] bytes) {
    var in = new ByteReader(bytes);
    var parsed = new SlotCounts();
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      parsed.counts.setPlain(slot, in.varint());
    }
    in.end();
    return parsed;
  }

  byte[] bytes() {
    var out = new ByteWriter(2 * Slot.COUNT);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      out.varint(counts.get(slot));
    }
    return out.toArray();
  }

  /** Copies all counts of the other object. If it is null, no slot is counted. */
  public void replaceBy(SlotCounts other) {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      counts.set(slot, other == null ? UNCOUNTED : other.counts.get(slot));
    }
  }

  public boolean isCounted(int slot) {
    return counts.getOpaque(slot) != UNCOUNTED;
  }

  boolean isComplete() {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (!isCounted(slot)) {
        return false;
      }
    }
    return true;
  }

  long of(int slot) {
    return counts.getPlain(slot);
  }

  void set(int slot, long keys) {
    counts.setOpaque(slot, keys);
  }

  public void add(int slot, long keys) {
    counts.setOpaque(slot, counts.getPlain(slot) + keys);
  }

  /** {@link #UNCOUNTED} if one of the slots is not counted yet. */
  public long sum(List<SlotRange> ranges) {
    long sum = 0;
    for (var range : ranges) {
      for (int slot = range.from(), end = range.to() + 1; slot < end; slot++) {
        // Each INFO runs this loop several times, and needs no order among the slots.
        long count = counts.getPlain(slot);
        if (count == UNCOUNTED) {
          return UNCOUNTED;
        }
        sum += count;
      }
    }
    return sum;
  }
}
