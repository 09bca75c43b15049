package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;

/** A step on the acceptors' states that a store has from formats 1 and 2. Any shard performs it. */
public sealed interface MigrationStep extends StoreStep {
  @Override
  default boolean isBackground() { return true; }

  /** Reads some more states. Answered with {@link MigrationAnswer.Open}. */
  record ListOpen() implements MigrationStep {}

  /**
   * Replaces the state of the key if this one has a later stage, and syncs it. Answered with
   * {@link MigrationAnswer.Held}.
   */
  record Advance(Key key, Bytes state) implements MigrationStep {
    @Override
    public long valueBytes() {
      return state.size();
    }
  }

  /**
   * Deletes some states. Answered with {@link StoreAnswer.Confirmed}, which holds when none is left. Only for a node's
   * own store.
   */
  record Drop() implements MigrationStep {}
}
