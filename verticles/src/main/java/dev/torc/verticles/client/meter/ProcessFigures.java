package dev.torc.verticles.client.meter;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** What the process of this node uses, and when a client had it sync last. Any thread may use it. */
public final class ProcessFigures {
  /** Linux reports CPU time in this unit to all programs. */
  private static final double TICKS_PER_SECOND = 100;
  /** The places in /proc/self/stat behind the name of the program. */
  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;
  /** Java reads several files for it. */
  private static final long SYSTEM_BYTES = system().map(OperatingSystemMXBean::getTotalMemorySize).orElse(0L);

  private final AtomicLong peakBytes = new AtomicLong();
  private final AtomicLong saves = new AtomicLong();
  private volatile long savedAtMillis;

  public record Cpu(double userSeconds, double systemSeconds) {}

  /** A system without /proc reports one sum, which counts as time of the user. */
  public static Cpu cpu() {
    return read("stat").map(text -> text.substring(text.lastIndexOf(')') + 2).split(" ", -1))
        .map(fields -> new Cpu(Long.parseLong(fields[USER_TICKS]) / TICKS_PER_SECOND,
            Long.parseLong(fields[SYSTEM_TICKS]) / TICKS_PER_SECOND))
        .orElseGet(() -> new Cpu(system().map(it -> it.getProcessCpuTime() / 1e9).orElse(0.0), 0));
  }

  /** Empty on a system without /proc. */
  public static Optional<Long> residentBytes() {
    return read("status").flatMap(text -> text.lines().filter(line -> line.startsWith("VmRSS:")).findFirst())
        .map(line -> 1024 * Long.parseLong(line.replaceAll("[^0-9]", "")));
  }

  /** That of the machine or the container; 0 if it is not known. */
  public static long systemBytes() {
    return SYSTEM_BYTES;
  }

  private static Optional<OperatingSystemMXBean> system() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? Optional.of(system)
        : Optional.empty();
  }

  private static Optional<String> read(String name) {
    try {
      return Optional.of(Files.readString(Path.of("/proc/self", name)));
    } catch (IOException otherSystem) {
      return Optional.empty();
    }
  }

  /** Returns the most that was reported so far. */
  public long peakBytes(long usedBytes) {
    return peakBytes.accumulateAndGet(usedBytes, Math::max);
  }

  public void onSaved(long nowMillis) {
    savedAtMillis = nowMillis;
    saves.incrementAndGet();
  }

  /** 0 before the first time. */
  public long savedAtMillis() {
    return savedAtMillis;
  }

  public long saves() {
    return saves.get();
  }
}
