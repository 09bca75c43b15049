package dev.torc.verticles.config.memory;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;

/**
 * The memory of a node.
 *
 * @param isSet whether the configuration names the figure. Otherwise it is that of the machine or container.
 * @param heap follows the heap of this process, because -Xmx takes precedence
 */
public record MemorySettings(MemoryPlan plan, boolean isSet, HeapPlan heap) {

  public static final String KEY = "torc.memory";
  private static final long MOST_BYTES = 64L << 40;

  /** @param machineBytes the figure if the configuration names none */
  public static MemorySettings from(Settings settings, long machineBytes, HeapPlan heap) {
    if (settings.isAuto(KEY)) {
      return new MemorySettings(new MemoryPlan(machineBytes), false, heap);
    }
    long bytes = settings.autoOrBytes(KEY, machineBytes);
    if (bytes < MemoryPlan.LEAST_BYTES || bytes > MOST_BYTES) {
      throw new ConfigException(KEY, bytes, "auto, or 512 MiB to 64 TiB");
    }
    return new MemorySettings(new MemoryPlan(bytes), true, heap);
  }

  /** The plan for each of the nodes that share this memory. */
  public MemoryPlan dividedAmong(int nodes) {
    if (!isSet) {
      return MemoryPlan.sharing(plan.bytes(), nodes);
    }
    if (plan.bytes() / nodes < MemoryPlan.LEAST_BYTES) {
      throw new ConfigException(KEY, (plan.bytes() >> 20) + " MiB",
          "at least " + nodes * (MemoryPlan.LEAST_BYTES >> 20) + " MiB, because it is divided among " + nodes
              + " nodes");
    }
    return new MemoryPlan(plan.bytes() / nodes);
  }
}
