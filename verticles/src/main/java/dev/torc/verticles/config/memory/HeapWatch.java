package dev.torc.verticles.config.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells one long script that the heap is about to run out. The limits of a script are estimates, and this measures. It
 * counts only a collection after its own start, because the objects of an earlier script may be garbage by now.
 */
public final class HeapWatch {
  /** The rest, and the young generation, last until the script has seen it. */
  private static final double FULL_SHARE = 0.9;
  /** A look takes a native call, so there is one in about a millisecond. */
  private static final int PERIOD_BITS = 20;
  /** Young generations have no threshold. */
  private static final Optional<MemoryPoolMXBean> OLD = ManagementFactory.getMemoryPoolMXBeans().stream()
      .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()).findFirst();
  private static final MemoryUsage UNKNOWN = new MemoryUsage(0, 0, 0, 0);

  private final Supplier<MemoryUsage> collected;
  private final long firstBytes;
  private long period;

  /** @param collected the old generation after its last collection */
  HeapWatch(Supplier<MemoryUsage> collected) {
    this.collected = collected;
    this.firstBytes = collected.get().getUsed();
  }

  public static HeapWatch begin() {
    return new HeapWatch(() -> OLD.map(MemoryPoolMXBean::getCollectionUsage).orElse(UNKNOWN));
  }

  public boolean isNearlyFull(long nowNanos) {
    if (nowNanos >> PERIOD_BITS == period) {
      return false;
    }
    period = nowNanos >> PERIOD_BITS;
    var usage = collected.get();
    return usage.getUsed() != firstBytes && usage.getMax() > 0 && usage.getUsed() > FULL_SHARE * usage.getMax();
  }
}
