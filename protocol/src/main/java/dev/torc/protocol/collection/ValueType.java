package dev.torc.protocol.collection;

/** The type of a key's value. If a partition has created two types under one key, the first one here is visible. */
public enum ValueType {
  STRING("string"),
  HASH("hash"),
  SET("set"),
  SORTED_SET("zset"),
  LIST("list"),
  STREAM("stream"),
  /** A large string that is changed in place. It is stored as a collection of segments. */
  SEGMENTS("string"),
  /** A JSON document. It is stored as one value, from format 7 on. */
  JSON("ReJSON-RL");

  private final String word;

  ValueType(String word) {
    this.word = word;
  }

  /** Whether commands see a string. */
  public boolean isString() { return this == STRING || this == SEGMENTS; }

  /** Whether the record of the key holds the whole value, so that there are no elements. */
  public boolean isWhole() {
    return this == STRING || this == JSON;
  }

  /** As TYPE returns it, and SCAN expects it. */
  public String word() {
    return word;
  }
}
