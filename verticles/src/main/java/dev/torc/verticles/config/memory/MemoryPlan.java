package dev.torc.verticles.config.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a node's process. From 1 GiB on, half of the memory is heap, and the other parts follow the heap. The
 * rest is left to the system's file cache. Each part is a limit, and is allocated when it is needed.
 *
 * @param bytes the memory of the node, at least {@link #LEAST_BYTES}
 */
public record MemoryPlan(long bytes) {

  private static final long MIB = 1L << 20;
  public static final long LEAST_BYTES = 512 * MIB;
  /** Classes, compiled code, thread stacks and the code of libraries. */
  public static final long JAVA_BYTES = 160 * MIB;
  /** With 32 GiB, references take twice the space, and Java refuses the archive of classes. */
  private static final long MOST_HEAP_MIB = 31 << 10;
  /** The nodes of torc up share their machine with other programs. */
  private static final long MOST_SHARED_BYTES = 2048 * MIB;

  public MemoryPlan {
    bytes = Math.max(bytes, LEAST_BYTES) / MIB * MIB;
  }

  /** For each of the nodes that share a machine without a setting. */
  public static MemoryPlan sharing(long machineBytes, int nodes) {
    return new MemoryPlan(Math.min(machineBytes / nodes, MOST_SHARED_BYTES));
  }

  public long heapBytes() {
    long mebibytes = bytes / MIB;
    return MIB * Math.min(MOST_HEAP_MIB, Math.min(mebibytes / 2, (mebibytes - 192) * 5 / 8));
  }

  /** Buffers of sockets. */
  public long directBytes() {
    return heapBytes() / MIB / 4 * MIB;
  }

  /** RocksDB's cache of blocks, indexes and filters. */
  public long blockCacheBytes() {
    return Math.min(heapBytes() < MOST_HEAP_MIB * MIB ? heapBytes() / 8 : bytes / 16, 8192 * MIB);
  }

  /** RocksDB may hold twice as much, while it writes full memtables to files. */
  public long memtableBytes() {
    return Math.min(heapBytes() / 8, Math.clamp(Long.highestOneBit(bytes) / 256, 64 * MIB, 256 * MIB));
  }

  /** The heap starts small. The young generation does not grow with it, because its pauses would. */
  public List<String> javaOptions() {
    long heap = heapBytes() / MIB;
    var options = new ArrayList<>(List.of("-Xms" + Math.min(256, heap) + "m", "-Xmx" + heap + "m",
        "-Xmn" + Math.min(128, heap / 4) + "m", "-XX:MaxDirectMemorySize=" + directBytes() / MIB + "m"));
    if (givesHugePagesOnRequest()) {
      options.addAll(List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off"));
    }
    return options;
  }

  /** Huge pages for the heap and the compiled code save CPU time. Only Java on Linux knows the option. */
  private static boolean givesHugePagesOnRequest() {
    try {
      return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled")).contains("[madvise]");
    } catch (IOException otherSystem) {
      return false;
    }
  }
}
