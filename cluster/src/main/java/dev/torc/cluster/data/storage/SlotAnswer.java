package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/** The answers to a {@link SlotStep}. */
public sealed interface SlotAnswer extends StoreAnswer {
  /** @param bytes of the keys and records */
  record Records(List<Kept> records, ScanPoint next, long bytes) implements SlotAnswer {
    public Records(List<Kept> records, ScanPoint next) {
      this(records, next, bytesOf(records));
    }

    /** The last key, if further keys of its position follow. A name has the same position in all databases. */
    public Optional<Key> cutAfter() {
      return records.isEmpty()
          ? Optional.empty()
          : Optional.of(records.getLast().key()).filter(last -> ScanPoint.of(last).equals(next));
    }

    private static long bytesOf(List<Kept> records) {
      long bytes = 0;
      for (var kept : records) {
        bytes += kept.key.bytes().size() + kept.record.size();
      }
      return bytes;
    }
  }

  record Lost(List<SlotRange> ranges) implements SlotAnswer {}

  /** @param record in its binary form, as on disk; the store does not need to decode it */
  record Kept(Key key, Bytes record) {}
}
