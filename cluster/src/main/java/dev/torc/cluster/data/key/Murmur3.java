package dev.torc.cluster.data.key;

/**
 * The finalizer of MurmurHash3 (Appleby). It spreads a 64-bit number over all its bits. Stored keys depend on it, and
 * hash4j keeps its own one private.
 */
public final class Murmur3 {
  private Murmur3() {}

  public static long mix(long value) {
    long z = (value ^ value >>> 33) * 0xff51afd7ed558ccdL;
    z = (z ^ z >>> 33) * 0xc4ceb9fe1a85ec53L;
    return z ^ z >>> 33;
  }
}
