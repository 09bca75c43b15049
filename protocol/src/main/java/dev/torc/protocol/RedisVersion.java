package dev.torc.protocol;

import java.util.OptionalInt;

/**
 * The version of Redis that Torc names to clients and scripts. They choose their commands by it, so Torc has what it
 * promises for Torc's types.
 */
public enum RedisVersion {
  /** While a member has format 6, the newer commands are refused. Jedis refuses its cache below 7.4. */
  OF_FORMAT_SIX(7, 4),
  CURRENT(8, 8);

  /** The name of Redis's module for JSON. */
  public static final String JSON_MODULE = "ReJSON";

  private final int major;
  private final int minor;

  RedisVersion(int major, int minor) {
    this.major = major;
    this.minor = minor;
  }

  /** @param hasFormatSeven whether each member of the cluster has that format */
  public static RedisVersion of(boolean hasFormatSeven) {
    return hasFormatSeven ? CURRENT : OF_FORMAT_SIX;
  }

  public String text() {
    return major + "." + minor + ".0";
  }

  /** One byte for each part: {@code 0x00080800}. */
  public int number() {
    return major << 16 | minor << 8;
  }

  /** The version of the module for JSON, with two digits for each part. Empty if documents are refused. */
  public OptionalInt jsonVersion() {
    return this == CURRENT ? OptionalInt.of(10_000 * major + 100 * minor) : OptionalInt.empty();
  }
}
