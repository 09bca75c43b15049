package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.MemoryHints;
import dev.torc.cluster.data.storage.MemoryReplicaStore;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.Map;
import java.util.TreeMap;

/** The data that is certain to be on a disk. After a power cut, a node finds at least this. */
final class Synced {
  private final TreeMap<Key, StoredRecord> records = new TreeMap<>();
  private final TreeMap<Bytes, Bytes> rows = new TreeMap<>();
  private final TreeMap<MemoryHints.Id, Hint> hints = new TreeMap<>();

  /** The disk is replaced by another one. */
  void become(MemoryReplicaStore store, Map<Bytes, Bytes> ledger) {
    records.clear();
    records.putAll(store.records());
    rows.clear();
    rows.putAll(ledger);
    hints.clear();
    hints.putAll(store.hints().all());
  }

  void take(Unsynced write) {
    switch (write) {
      case Unsynced.OfRecord it -> put(records, it.key(), it.record().isEmpty() ? null : it.record());
      case Unsynced.OfRow it -> put(rows, it.row().name(), it.row().value().orElse(null));
      case Unsynced.OfHint it -> put(hints, it.id(), it.hint().isNone() ? null : it.hint());
      case Unsynced.OfChanges it -> {
      }
    }
  }

  /** Restores the synced state of a write that was lost. */
  void bringBack(Unsynced lost, MemoryReplicaStore store, Map<Bytes, Bytes> ledger) {
    switch (lost) {
      case Unsynced.OfRecord it -> put(store.records(), it.key(), records.get(it.key()));
      case Unsynced.OfRow it -> put(ledger, it.row().name(), rows.get(it.row().name()));
      case Unsynced.OfHint it -> put(store.hints().all(), it.id(), hints.get(it.id()));
      case Unsynced.OfChanges it -> {
      }
    }
  }

  Hint hint(MemoryHints.Id id) {
    return hints.getOrDefault(id, Hint.NONE);
  }

  /** @param value null removes the key */
  private static <K, V> void put(Map<K, V> all, K key, V value) {
    all.compute(key, (same, before) -> value);
  }
}
