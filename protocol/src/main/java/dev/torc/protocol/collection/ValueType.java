package dev.torc.protocol.collection;

/** The type of a key's value. If a partition has created two types under one key, the first one here is visible. */
public enum ValueType {
  STRING("string"),
  HASH("hash"),
  SET("set"),
  SORTED_SET("zset"),
  LIST("list"),
  STREAM("stream");

  private final String word;

  ValueType(String word) {
    this.word = word;
  }

  /** As TYPE returns it, and SCAN expects it. */
  public String word() {
    return word;
  }
}
