package dev.torc.cluster.data.ring;

/**
 * The finalizer of splitmix64 (Steele, Lea, Flood, 2014). Each bit of the input changes half of the output's bits on
 * average. Digests in messages and the tokens of the ring depend on these constants, so they never change.
 */
public final class SplitMix64 {
  /** 2^64 divided by the golden ratio. A multiple of it spreads consecutive numbers evenly. */
  public static final long GAMMA = 0x9e3779b97f4a7c15L;

  private SplitMix64() {}

  public static long mix(long value) {
    long z = value + GAMMA;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }
}
