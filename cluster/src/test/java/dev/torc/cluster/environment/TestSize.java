package dev.torc.cluster.environment;

/**
 * The size of a test that takes long. The short size runs on each change, and the full size with {@code mvn -Plong}. A
 * test without a short size has the tag {@code long}.
 */
public final class TestSize {
  public static final boolean IS_FULL = Boolean.getBoolean("tests.full");

  private TestSize() {}

  public static <T> T of(T shortSize, T fullSize) {
    return IS_FULL ? fullSize : shortSize;
  }
}
