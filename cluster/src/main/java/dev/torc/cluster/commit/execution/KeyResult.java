package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;

/**
 * What some requests have done to one key.
 *
 * @param writes the new record with the changed elements; {@link StoredRecord#EMPTY} if the key was only read
 */
public record KeyResult(KeyCopy copy, StoredRecord writes, Summary summary, Elements elements) {

  /** What has become of the elements of the copy that were not written. */
  enum Elements {
    KEPT,
    DELETED,
    /** Staged ones replace them, or some are trimmed. */
    UNKNOWN
  }

  public Key key() {
    return copy.key;
  }

  /** Of the state that was read. */
  public long fingerprint() {
    return copy.fingerprint;
  }

  /** Of the state after the batch; 0 if that is not known. */
  public long fingerprintAfter() {
    if (elements == Elements.UNKNOWN) {
      return 0;
    }
    return writes.isEmpty() ? copy.fingerprint : summary.fingerprint(copy.key, writes);
  }

  public VersionVector version() {
    return writes.isEmpty() ? copy.root.version() : writes.version();
  }

  /** With the writes as the replicas store them. */
  @SuppressWarnings("ReferenceEquality")
  public KeyResult committedBy(BatchHeader header) {
    var committed = header.committed(writes);
    return committed == writes ? this : new KeyResult(copy, committed, summary, elements);
  }

  /** Whether a value was read that no batch has written. Such a write may still be on its way to the other replicas. */
  public boolean hasPlainWrite() {
    for (var sibling : copy.root.siblings()) {
      if (sibling.dot().actor() != Dot.BATCHES) {
        return true;
      }
    }
    return false;
  }

  /** Whether the replicas have more elements to drop than one commit takes. */
  boolean leavesGarbage() {
    return elements == Elements.DELETED && copy.summary().count() > Summary.FEW;
  }

  /** The memory of what was read. */
  public long copiedBytes() {
    return copy.bytes();
  }

  /** Whether it was read from another node. */
  public boolean isRemote() {
    return copy.origin == KeyCopy.Origin.REMOTE;
  }

  /** Null if the state is not known. */
  KeyCopy copyAfter() {
    if (elements == Elements.UNKNOWN) {
      return null;
    }
    return writes.isEmpty() ? copy : copy.after(writes, summary, elements == Elements.KEPT);
  }
}
