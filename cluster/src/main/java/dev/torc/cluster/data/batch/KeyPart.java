package dev.torc.cluster.data.batch;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;

/**
 * One key of a batch.
 *
 * @param fingerprint of the state that the executor has read
 * @param anchor the least one of the requests that use the key
 * @param writes the new record with the changed elements; {@link StoredRecord#EMPTY} if the key was only read
 */
public record KeyPart(Key key, long fingerprint, int anchor, StoredRecord writes) {
  /** What a key or an element adds to the time of a request, as so many bytes of values do. */
  public static final int BYTES_OF_A_KEY = 100;

  public KeyPart {
    Outlines.requireWhole(writes);
  }

  public boolean isWritten() { return !writes.isEmpty(); }

  /** A removal of elements also writes the record of their key. That adds no value. */
  public boolean addsValues() {
    return writes.hasValue()
        && (writes.elements().isEmpty() || writes.elements().stream().anyMatch(it -> it.record().hasValue()));
  }

  /** The size of names and values. */
  public long bytes() {
    long bytes = key.bytes().size() + writes.valueBytes();
    for (int i = 0; i < writes.elements().size(); i++) {
      bytes += writes.elements().get(i).id().size();
    }
    return bytes;
  }
}
