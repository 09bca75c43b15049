package dev.torc.verticles.config.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.torc.verticles.time.SystemClock;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.NotificationEmitter;

/** The memory of the Java that runs this process. */
public final class JavaMemory {

  /** An old generation of this size is not worth a collection. */
  private static final long SMALL_BYTES = 384L << 20;

  private static final AtomicLong NEXT_NANOS = new AtomicLong(Long.MIN_VALUE);

  private JavaMemory() {}

  /** The limit of direct memory. Without the option, it is that of the heap. */
  public static long directBytes() {
    long limit = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .getVMOption("MaxDirectMemorySize").getValue());
    return limit == 0 ? Runtime.getRuntime().maxMemory() : limit;
  }

  /**
   * Keeps garbage from filling a large heap. From Java 23 on, the parallel collector lets the old generation grow to
   * its limit before it collects it. With this, it is collected when it has doubled. Other collectors need no help.
   */
  public static void collectBeforeGrowing() {
    ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals("PS Old Gen"))
        .forEach(old -> ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().equals("PS Scavenge"))
            .forEach(
                young -> ((NotificationEmitter) young).addNotificationListener((collected, none) -> look(old), null,
                    null)));
  }

  /** A long script fills the old generation with live objects. A pause during its commit could cost all its work. */
  public static void postponeCollection(long nanos) {
    NEXT_NANOS.accumulateAndGet(SystemClock.nanos() + nanos, Math::max);
  }

  private static void look(MemoryPoolMXBean old) {
    if (SystemClock.nanos() > NEXT_NANOS.get()
        && old.getUsage().getUsed() > Math.max(SMALL_BYTES, 2 * old.getCollectionUsage().getUsed())) {
      System.gc();
    }
  }
}
