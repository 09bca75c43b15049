package dev.torc.script.library;

/**
 * The numbers of {@code math.random}. After {@code math.randomseed} they are those of Redis, which uses C's
 * {@code lrand48}. Before it the state has 64 bits, because two runs with the same seed would make the same token.
 */
final class RandomNumbers {
  private static final long FACTOR = 0x5_DEEC_E66DL;
  private static final long SUMMAND = 0xB;
  private static final long MASK = (1L << 48) - 1;
  private static final long LOW_BITS = 0x330E;
  /** Of Knuth's generator for MMIX. */
  private static final long WIDE_FACTOR = 6_364_136_223_846_793_005L;
  private static final long WIDE_SUMMAND = 1_442_695_040_888_963_407L;

  private long state;
  private boolean isWide = true;

  RandomNumbers(long seed) {
    state = seed;
  }

  void seed(int seed) {
    isWide = false;
    state = (seed & 0xffff_ffffL) << 16 | LOW_BITS;
  }

  /** From 0 (inclusive) to 1 (exclusive). */
  double next() {
    state = isWide ? state * WIDE_FACTOR + WIDE_SUMMAND : (state * FACTOR + SUMMAND) & MASK;
    int drawn = (int) (state >>> (isWide ? 33 : 17));
    return (double) (drawn % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
