package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.ControlGroups;
import dev.torc.verticles.config.memory.HeapPlan;
import dev.torc.verticles.config.memory.MemorySettings;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * The machine or container on which automatic values depend.
 *
 * @param cores processors that this process may use
 * @param memoryBytes the memory of the machine, or the limit of the container
 * @param heapBytes the greatest size of the Java heap
 */
public record Hardware(int cores, long memoryBytes, long heapBytes) {

  /** The machine that this process runs on. */
  public static Hardware here() {
    long memoryBytes = Math.min(ControlGroups.limitBytes(Path.of("/")),
        ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class).getTotalMemorySize());
    return new Hardware(Runtime.getRuntime().availableProcessors(), memoryBytes, Runtime.getRuntime().maxMemory());
  }

  public MemorySettings memory(Settings settings) {
    return MemorySettings.from(settings, memoryBytes, new HeapPlan(heapBytes, cores));
  }
}
