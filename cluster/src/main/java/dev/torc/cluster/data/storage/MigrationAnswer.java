package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.protocol.Bytes;
import java.util.List;

/** The answers to a {@link MigrationStep}. */
public sealed interface MigrationAnswer extends StoreAnswer {

  /**
   * @param keys some of those whose state may hold a write that their record lacks
   * @param hasReadAll whether the store knows all such keys
   */
  record Open(List<Key> keys, boolean hasReadAll) implements MigrationAnswer {
    public boolean isFinished() { return hasReadAll && keys.isEmpty(); }
  }

  /** The state of a key after the step, and its record. */
  record Held(Bytes state, StoredRecord record) implements MigrationAnswer {}
}
