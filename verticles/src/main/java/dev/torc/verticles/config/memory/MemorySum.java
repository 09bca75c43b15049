package dev.torc.verticles.config.memory;

import java.util.ArrayList;
import java.util.List;

/**
 * What the limits of a node add up to. The automatic ones fit. Limits from the configuration and from Java's options
 * take precedence, so the node only warns about them.
 *
 * @param memoryBytes the memory of the node
 * @param directBytes the limit for the buffers of sockets
 * @param storageBytes RocksDB's caches and memtables
 * @param budgetBytes all caches, queues and budgets within the heap
 */
public record MemorySum(long memoryBytes, long heapBytes, long directBytes, long storageBytes, long budgetBytes) {

  public long processBytes() {
    return heapBytes + directBytes + storageBytes + MemoryPlan.JAVA_BYTES;
  }

  /** The line for the log. */
  public String line() {
    return "memory: " + text(memoryBytes) + ", with at most " + text(heapBytes) + " of heap, " + text(directBytes)
        + " for sockets and " + text(storageBytes) + " for RocksDB";
  }

  public List<String> warnings() {
    var warnings = new ArrayList<String>();
    if (processBytes() > memoryBytes) {
      warnings.add("the node may use " + text(processBytes()) + ", but its memory is " + text(memoryBytes)
          + ". Give it more (torc.memory), or lower -Xmx, engine.block-cache or engine.memtable");
    }
    if (budgetBytes > heapBytes) {
      warnings.add("caches, queues and budgets may take " + text(budgetBytes) + ", but the heap has " + text(heapBytes)
          + ". Give the node more memory (torc.memory), or lower client.max-bulk and the limits that you have set");
    }
    return warnings;
  }

  private static String text(long bytes) {
    return (bytes >> 20) + " MiB";
  }
}
