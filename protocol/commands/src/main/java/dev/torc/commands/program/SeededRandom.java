package dev.torc.commands.program;

import java.util.random.RandomGenerator;

/** SplitMix64. The same seed gives the same numbers on each node. */
public final class SeededRandom implements RandomGenerator {
  private static final long STEP = 0x9e37_79b9_7f4a_7c15L;

  private long state;

  public SeededRandom(long seed) {
    state = seed;
  }

  @Override
  public long nextLong() {
    state += STEP;
    long mixed = (state ^ state >>> 30) * 0xbf58_476d_1ce4_e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d0_49bb_1331_11ebL;
    return mixed ^ mixed >>> 31;
  }
}
