package dev.torc.protocol.rdb;

import dev.torc.protocol.Bytes;

/**
 * An element of a collection in a payload of DUMP.
 *
 * @param name of a field or a member; empty for an item of a list
 * @param value of a field or an item; of a member its score as {@link dev.torc.protocol.collection.StoredScore}. Empty
 *   for a member of a plain set
 * @param expiresAtMillis of a field; 0 for never
 */
public record DumpedElement(Bytes name, Bytes value, long expiresAtMillis) {
  public DumpedElement(Bytes name, Bytes value) {
    this(name, value, 0);
  }
}
