package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.Map;
import java.util.TreeMap;

/** Since which watermark a {@link MemoryReplicaStore} has held each of its tombstones. */
final class MemoryWatermarks {
  private record Held(StoredRecord record, long watermark) {}

  private final TreeMap<Key, Held> held = new TreeMap<>();
  private long last;

  /** The numbers begin at the time of the first one, so those of another process do not fit. */
  long take(Map<Key, StoredRecord> records, Moment now) {
    last = last == 0 ? Math.max(1, now.wallMillis()) << 20 : last + 1;
    held.entrySet().removeIf(entry -> !entry.getValue().record.equals(records.get(entry.getKey())));
    records.forEach((key, record) -> {
      if (ReapStep.isLeftover(record)) {
        held.putIfAbsent(key, new Held(record, last));
      }
    });
    return last;
  }

  void onChanged(Key key, StoredRecord before, StoredRecord now) {
    if (before != now) {
      held.remove(key);
    }
    if (key.isElement() && now.isEmpty() && !ReapStep.isDeleted(before)) {
      held.remove(key.collection());
    }
  }

  boolean hasHeldSince(Key key, StoredRecord deleted, long watermark) {
    var since = held.get(key);
    return since != null && since.record.equals(deleted) && watermark >= since.watermark && watermark <= last;
  }
}
