package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.sim.kernel.RandomStream;

/** The event loops and shards of a node. With several loops, it also has threads that read from its disk. */
public record Threads(int loops, int shards) {
  static final Threads ONE = new Threads(1, 1);
  static final int MAX_LOOPS = 4;

  static Threads draw(RandomStream random) {
    return new Threads(1 + random.nextInt(MAX_LOOPS), 1 << random.nextInt(3));
  }
}
