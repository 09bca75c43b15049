package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDBException;

/**
 * Tells from a sample of the reads of records whether many of them wait for the disk. The time in which a thread waits
 * for a core does not count, because more threads would only prolong it. Any thread may use this class.
 */
public final class ReadTimes {
  static final int SAMPLES = 32;
  /** A sample costs more than a read from the system's cache. */
  static final long SAMPLE_EVERY_NANOS = 4_000_000;
  /** While no sample is slow. */
  static final long CALM_SAMPLE_EVERY_NANOS = 32_000_000;
  /** The first read after a pause is slower than most, so chance chooses among the reads. */
  private static final int ONE_IN = 8;
  private static final int MANY = SAMPLES / 8;
  private static final long SLOW_NANOS = 100_000;

  /** With many cores, other threads also help reads that compute for so long, if they are so frequent. */
  private static final long COSTLY_NANOS = 20_000;
  private static final long FREQUENT_EVERY_NANOS = 200_000;
  private static final int MANY_CORES = 4;
  /** A larger value takes long without any wait. */
  private static final int LARGEST_BYTES = 64 << 10;
  /** If the cache has all records, there are no samples that could end a verdict. */
  private static final long VALID_NANOS = 2_000_000_000L;

  /** A read of one record. */
  interface Read {
    /** Null if there is none. */
    byte[] record() throws RocksDBException;
  }

  private final LongSupplier nanos;
  private final LongSupplier withoutCoreNanos;
  private final boolean hasManyCores;

  /** Since the last verdict. */
  private final LongAdder chosenReads = new LongAdder();
  private int samples;
  private int slow;
  private int costly;
  private volatile long sampledNanos;
  private volatile boolean isSuspect;
  private volatile boolean areSlow;
  private volatile long judgedNanos;

  /** @param nanos steady time */
  public ReadTimes(LongSupplier nanos) {
    this(nanos, ReadTimes::withoutDiskNanos, Runtime.getRuntime().availableProcessors());
  }

  /** Code that runs rarely is slow without any wait. */
  private static long withoutDiskNanos() {
    return Math.max(0, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()) + RunQueue.waitedNanos();
  }

  /** @param withoutCoreNanos how long the calling thread has waited for a core so far */
  ReadTimes(LongSupplier nanos, LongSupplier withoutCoreNanos, int cores) {
    this.hasManyCores = cores >= MANY_CORES;
    this.nanos = nanos;
    this.withoutCoreNanos = withoutCoreNanos;
    this.judgedNanos = nanos.getAsLong();
    this.sampledNanos = judgedNanos - CALM_SAMPLE_EVERY_NANOS;
  }

  /** As {@link Tables#record}, and takes the time of some reads. */
  public byte[] record(Tables tables, Key key) throws RocksDBException {
    var diskKey = DiskKey.of(key);
    boolean isChosen = ThreadLocalRandom.current().nextInt(ONE_IN) == 0;
    return isChosen ? sample(() -> tables.record(diskKey)) : tables.record(diskKey);
  }

  /** The same for {@link Tables#recordUpTo}. */
  public byte[] recordUpTo(Tables tables, Key key, int maxBytes) throws RocksDBException {
    Read read = () -> tables.recordUpTo(DiskKey.of(key), maxBytes);
    return ThreadLocalRandom.current().nextInt(ONE_IN) == 0 ? sample(read) : read.record();
  }

  /** Takes the time of the read, unless there is a recent sample. */
  byte[] sample(Read read) throws RocksDBException {
    chosenReads.increment();
    long now = nanos.getAsLong();
    if (now - sampledNanos < (isSuspect ? SAMPLE_EVERY_NANOS : CALM_SAMPLE_EVERY_NANOS)) {
      return read.record();
    }
    sampledNanos = now;
    long withoutCoreBefore = withoutCoreNanos.getAsLong();
    long begun = nanos.getAsLong();
    var found = read.record();
    long ended = nanos.getAsLong();
    long tookNanos = found == null || found.length <= LARGEST_BYTES ? ended - begun : 0;
    onSample(ended, tookNanos >= COSTLY_NANOS,
        tookNanos >= SLOW_NANOS && tookNanos - (withoutCoreNanos.getAsLong() - withoutCoreBefore) >= SLOW_NANOS);
    return found;
  }

  /** Slow reads are counted and no mean is taken, because a pause of the process makes a single read very slow. */
  private synchronized void onSample(long nowNanos, boolean isCostly, boolean isSlow) {
    costly += isCostly ? 1 : 0;
    slow += isSlow ? 1 : 0;
    if (++samples == SAMPLES) {
      boolean areFrequent = chosenReads.sumThenReset() * ONE_IN * FREQUENT_EVERY_NANOS >= nowNanos - judgedNanos;
      areSlow = (hasManyCores && areFrequent ? costly : slow) >= (areSlow ? 1 : MANY);
      judgedNanos = nowNanos;
      samples = 0;
      slow = 0;
      costly = 0;
    }
    isSuspect = areSlow || slow > 0;
  }

  public boolean areSlow() {
    return areSlow && nanos.getAsLong() - judgedNanos < VALID_NANOS;
  }
}
