package dev.torc.engine.store;

import dev.torc.cluster.data.key.Key;

/**
 * A record that was read without the store's lock. A write may have passed that read. So the cache takes the record
 * only if it has counted no change of the key since the read began.
 */
public final class LoadedRecord {
  final Key key;
  final byte[] onDisk;
  /** {@link HotRecords#changes} before the read. */
  final int changes;

  LoadedRecord(Key key, byte[] onDisk, int changes) {
    this.key = key;
    this.onDisk = onDisk;
    this.changes = changes;
  }
}
