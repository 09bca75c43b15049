package dev.torc.verticles.config;

import java.lang.management.ManagementFactory;

/**
 * The machine or container on which automatic values depend.
 *
 * @param cores processors that this process may use
 * @param memoryBytes the memory of the machine, or the limit of the container
 * @param heapBytes the greatest size of the Java heap
 */
public record Machine(int cores, long memoryBytes, long heapBytes) {

  private static final long MIB = 1L << 20;

  /** The machine that this process runs on. */
  public static Machine here() {
    var system = ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
    return new Machine(Runtime.getRuntime().availableProcessors(), system.getTotalMemorySize(),
        Runtime.getRuntime().maxMemory());
  }

  /** A sixteenth of the memory, divided among the nodes on this machine, 32 MiB to 8 GiB. */
  public long blockCacheBytes(int nodes) {
    return Math.clamp(memoryBytes / 16 / nodes, 32 * MIB, 8192 * MIB);
  }

  /** A quarter of the heap. */
  long hotRecordsBytes() {
    return Math.min(heapBytes / 4, 64L << 30);
  }

  int shards() {
    return Integer.highestOneBit(Math.clamp(cores / 4, 1, 8));
  }

  /** The limit for the commands of clients: a quarter of the heap, but at least three times the longest argument. */
  long inputBytes(int maxBulkBytes) {
    return Math.max(heapBytes / 4, 3L * maxBulkBytes);
  }

  /** The limit for replies, and for messages that wait for peers: an eighth of the heap. */
  long outputBytes() {
    return Math.max(heapBytes / 8, MIB);
  }

  /** The limit for one of the node's internal queues: a twelfth of the heap. */
  long queueBytes() {
    return Math.max(heapBytes / 12, MIB);
  }

  /**
   * One for every two cores. Storage, compaction and the garbage collector need the others, and with fewer loops each
   * batch is larger.
   */
  int eventLoops() {
    return Math.clamp(cores / 2, 1, 256);
  }
}
