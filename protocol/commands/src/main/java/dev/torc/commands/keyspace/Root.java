package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.ValueType;

/**
 * A key without its elements.
 *
 * @param payload of a string or a document; empty for a collection
 * @param expiresAtMillis {@link #NEVER} if the key does not expire
 */
public record Root(ValueType type, Payload payload, long expiresAtMillis) {
  public static final long NEVER = 0;

  public static Root string(Payload value, long expiresAtMillis) {
    return new Root(ValueType.STRING, value, expiresAtMillis);
  }

  public static Root collection(ValueType type) {
    return new Root(type, Bytes.EMPTY, NEVER);
  }

  public Root expiringAt(long millis) {
    return new Root(type, payload, millis);
  }

  /** A large value is read by each call. */
  public Bytes value() {
    return payload.bytes();
  }
}
