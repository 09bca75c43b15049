package dev.torc.verticles.client.server;

import dev.torc.engine.EngineFigures;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.meter.ProcessFigures;
import dev.torc.verticles.loop.ByteBudget;
import java.util.Locale;

/**
 * The memory of this node at one moment, for INFO and MEMORY STATS.
 *
 * @param peakBytes the most of {@link #usedBytes} that was seen. The node looks whenever it reports its load
 * @param clientBytes the part of the heap that large commands, replies and messages hold
 */
public record MemoryUse(long heapBytes, long memtableBytes, long blockCacheBytes, long peakBytes, long clientBytes) {
  private static final String UNITS = "KMGTP";

  /** Raises the peak to the present use. */
  public static void notePeak(NodeState node, EngineFigures figures) {
    of(node, figures);
  }

  static MemoryUse of(NodeState node, EngineFigures figures) {
    var runtime = Runtime.getRuntime();
    long heap = runtime.totalMemory() - runtime.freeMemory();
    return new MemoryUse(heap, figures.memtableBytes(), figures.blockCacheBytes(),
        node.meters().process().peakBytes(heap + figures.memtableBytes() + figures.blockCacheBytes()),
        node.memory().budgets().values().stream().mapToLong(ByteBudget::heldBytes).sum()
            + node.clients().channels().waitingBytes());
  }

  long usedBytes() {
    return heapBytes + memtableBytes + blockCacheBytes;
  }

  /** Without a figure of the system, it is what is in use. */
  long residentBytes() {
    return ProcessFigures.residentBytes().orElse(usedBytes());
  }

  /** MEMORY STATS, with the names of Redis where they apply. */
  RespValue stats(NodeState node) {
    var figures = new RespMap();
    figures.put("peak.allocated", peakBytes);
    figures.put("total.allocated", usedBytes());
    figures.put("clients.normal", clientBytes);
    figures.put("keys.count", node.engine().liveKeys().orElse(0));
    figures.put("allocator.resident", residentBytes());
    figures.put("torc.heap", heapBytes);
    figures.put("torc.memtables", memtableBytes);
    figures.put("torc.block-cache", blockCacheBytes);
    figures.put("torc.tracking", node.clients().trackers().figures().bytes());
    return figures.build();
  }

  /** Such as {@code 512B} or {@code 1.50M}. */
  static String human(long bytes) {
    int unit = Math.min(UNITS.length(), (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
    return unit == 0
        ? bytes + "B"
        : String.format(Locale.ROOT, "%.2f%c", (double) bytes / (1L << 10 * unit), UNITS.charAt(unit - 1));
  }
}
