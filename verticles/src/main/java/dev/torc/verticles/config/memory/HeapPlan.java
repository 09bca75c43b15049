package dev.torc.verticles.config.memory;

import dev.torc.script.ScriptInput;

/**
 * The parts of the Java heap. Together they are smaller than the heap, for any number of cores. Threads that need
 * memory of their own exist only as far as the heap has room for them.
 *
 * @param bytes the greatest size of the heap
 * @param cores processors that this process may use
 */
public record HeapPlan(long bytes, int cores) {

  private static final long MIB = 1L << 20;
  private static final long MOST_QUEUE_BYTES = 4096 * MIB;
  private static final long SCRIPT_BYTES = 64 * MIB;
  /** An event loop caches ballots, and holds its open requests. */
  private static final long BYTES_FOR_A_LOOP = 256 * MIB;
  /** The queue of a shard then has 30 MiB, for a few values of the largest size. */
  private static final long BYTES_FOR_A_SHARD = 240 * MIB;

  /** An eighth, and less of a very small heap. Overwrites fill this cache with old versions, so it has a limit. */
  public long hotRecordsBytes() {
    return Math.min(Math.clamp((bytes - 128 * MIB) / 4, bytes / 16, bytes / 8), 512 * MIB);
  }

  /** The commands of clients: an eighth, but at least three times the longest argument. */
  public long commandBytes(int maxBulkBytes) {
    return Math.max(bytes / 8, 3L * maxBulkBytes);
  }

  public long replyBytes() {
    return part(16);
  }

  public long toPeersBytes() {
    return part(16);
  }

  public long fromPeersBytes() {
    return part(24);
  }

  /** The queue of one shard. All queues together have an eighth. */
  public long shardQueueBytes(int shards) {
    return part(8 * Math.max(1, shards));
  }

  /** The limit of one script. All running scripts together have a seventh. */
  public long scriptBytes() {
    return Math.min(SCRIPT_BYTES, part(7));
  }

  /** The limit of one script that runs aside. */
  public long longScriptBytes() {
    return Math.clamp(part(10), scriptBytes(), ScriptInput.MAX_MEMORY_BYTES);
  }

  /** The keys and writes of the one script that is larger than a message. It borrows what idle queues leave free. */
  public long largeBatchBytes() {
    return part(3);
  }

  public int scriptThreads() {
    return Math.clamp(bytes / 7 / scriptBytes(), 1, cores);
  }

  public long compiledScriptsBytes() {
    return Math.min(64 * MIB, part(64));
  }

  /** One for every four cores. */
  public int shards() {
    return Integer.highestOneBit(Math.clamp(Math.min(cores / 4, bytes / BYTES_FOR_A_SHARD), 1, 8));
  }

  /**
   * One for every two cores. Storage, compaction and the garbage collector need the others, and with fewer loops each
   * batch is larger.
   */
  public int eventLoops() {
    return Math.clamp(Math.min(cores / 2, Math.ceilDiv(bytes, BYTES_FOR_A_LOOP)), 1, 256);
  }

  private long part(int divisor) {
    return Math.clamp(bytes / divisor, MIB, MOST_QUEUE_BYTES);
  }
}
