package dev.torc.engine.table;

import dev.torc.cluster.key.Key;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDBException;

/**
 * Tells from a sample of the reads of records whether many of them wait for the disk. It counts slow reads and takes no
 * mean, because a thread that loses its core makes a single read very slow. Any thread may use it.
 */
public final class ReadTimes {
  static final int SAMPLES = 32;
  private static final int ONE_IN = 8;
  private static final int MANY = SAMPLES / 8;
  /** With few cores, another thread helps only a read that waits. With more, it also helps one that computes. */
  private static final long SLOW_NANOS = Runtime.getRuntime().availableProcessors() < 4 ? 100_000 : 20_000;
  /** A larger value takes long without any wait. */
  private static final int LARGEST_BYTES = 64 << 10;
  /** If the cache has all records, there are no samples that could end a verdict. */
  private static final long VALID_NANOS = 2_000_000_000L;

  private final LongSupplier nanos;
  private int samples;
  private int slow;
  private volatile boolean areSlow;
  private volatile long judgedNanos;

  /** @param nanos steady time */
  public ReadTimes(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** As {@link Tables#record}, and takes the time of some reads. */
  public byte[] record(Tables tables, Key key) throws RocksDBException {
    if (ThreadLocalRandom.current().nextInt(ONE_IN) > 0) {
      return tables.record(DiskKey.of(key));
    }
    long begun = nanos.getAsLong();
    var found = tables.record(DiskKey.of(key));
    onSample(begun, nanos.getAsLong(), found == null ? 0 : found.length);
    return found;
  }

  synchronized void onSample(long fromNanos, long toNanos, int bytes) {
    slow += toNanos - fromNanos >= SLOW_NANOS && bytes <= LARGEST_BYTES ? 1 : 0;
    if (++samples == SAMPLES) {
      areSlow = slow >= (areSlow ? 1 : MANY);
      judgedNanos = toNanos;
      samples = 0;
      slow = 0;
    }
  }

  public boolean areSlow() {
    return areSlow && nanos.getAsLong() - judgedNanos < VALID_NANOS;
  }
}
