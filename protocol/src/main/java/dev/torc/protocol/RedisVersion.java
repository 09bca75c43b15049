package dev.torc.protocol;

/**
 * The version of Redis that Torc names to clients and scripts. Some of them use a command only from a version on. Jedis
 * refuses its cache below 7.4.
 */
public final class RedisVersion {
  public static final String TEXT = "7.4.0";

  /** One byte for each part: {@code 0x00070400}. */
  public static final int NUMBER = 0x0007_0400;

  private RedisVersion() {}
}
