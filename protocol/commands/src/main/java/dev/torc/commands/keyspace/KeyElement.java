package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.StoredScore;

/**
 * A field of a hash, a member of a set or a sorted set, or an item of a list.
 *
 * @param name of an item: its place, from {@link Keyspace#nameBetween}
 * @param order of a member of a sorted set: its score. Of a field: the number of its creation. Otherwise empty
 * @param payload of a field or an item; otherwise empty
 * @param expiresAtMillis of a field; {@link Root#NEVER} if it does not expire
 * @param keepsValue whether this is a write that only changes the expiry of a field. It supersedes no sibling
 */
public record KeyElement(Bytes name, Bytes order, Payload payload, long expiresAtMillis, boolean keepsValue) {
  public KeyElement(Bytes name, Bytes order, Payload payload, long expiresAtMillis) {
    this(name, order, payload, expiresAtMillis, false);
  }

  public static KeyElement member(Bytes name) {
    return new KeyElement(name, Bytes.EMPTY, Bytes.EMPTY, Root.NEVER);
  }

  public static KeyElement scored(ScoredMember member) {
    return new KeyElement(member.member(), StoredScore.of(member.score()), Bytes.EMPTY, Root.NEVER);
  }

  public static KeyElement item(Bytes name, Payload value) {
    return new KeyElement(name, Bytes.EMPTY, value, Root.NEVER);
  }

  /** A member of a plain set has the score 1. */
  public ScoredMember asScored() {
    return new ScoredMember(name, order.size() == 0 ? 1 : StoredScore.read(order));
  }

  /** The write that gives this field another expiry. */
  public KeyElement expiringAt(long millis) {
    return new KeyElement(name, order, payload, millis, true);
  }

  /** A large value is read by each call. */
  public Bytes value() {
    return payload.bytes();
  }

  /** For a command that keeps the element, and needs at most the size of its value. */
  public KeyElement withoutValue() {
    return payload.size() == 0
        ? this
        : new KeyElement(name, order, new Payload.Omitted(payload.size()), expiresAtMillis);
  }

  public SortPosition position() {
    return new SortPosition(order, name);
  }
}
