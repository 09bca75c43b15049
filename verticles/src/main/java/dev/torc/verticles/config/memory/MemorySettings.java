package dev.torc.verticles.config.memory;

import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.config.file.Settings;
import java.util.Optional;

/**
 * The memory of a node.
 *
 * @param isSet whether the configuration names the figure. Otherwise it is that of the machine or container.
 * @param heap follows the heap of this process, because -Xmx takes precedence
 */
public record MemorySettings(MemoryPlan plan, boolean isSet, HeapPlan heap) {

  public static final String KEY = "torc.memory";
  /** The property with the figure, in MiB, from which the launcher has derived the options of this Java. */
  static final String LAUNCHED = "torc.launch.memory";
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

  /** The figure that the launcher has used; empty if Java was started in another way. */
  public static Optional<Long> launchedBytes() {
    return Optional.ofNullable(Long.getLong(LAUNCHED)).map(mebibytes -> mebibytes << 20);
  }

  /** The launcher is a shell script, and does not read all forms of HOCON. */
  public void checkLaunch(Optional<Long> launchedBytes) {
    if (isSet && launchedBytes.isPresent() && launchedBytes.get() != plan.bytes()) {
      throw ConfigException.line(KEY + " = " + (plan.bytes() >> 20) + " MiB is needed before Java starts, and cannot "
          + "be read in this form; allowed: a line of its own such as memory = 4 GiB, in the file of --config and in "
          + "UTF-8, or the environment variable TORC_MEMORY");
    }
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
