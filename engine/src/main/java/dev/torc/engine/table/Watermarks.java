package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.engine.config.EngineConfig;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Orders the commits of all shards against the reports to reapers, without a clock. Each report raises a counter and
 * returns it as a <em>watermark</em>. A commit stamps its tombstones with the counter. The counter begins at a random
 * number in each opening of the database. So a watermark of another opening is refused, and its stamps count as old.
 */
public final class Watermarks {
  private static final long IDLE = Long.MAX_VALUE;
  private static final int GROUPS_OF_A_SLOT = 16;

  private final long first = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);
  /** The stamp of each shard's commit that is being written. */
  private final long[] writing = new long[EngineConfig.MAX_SHARDS];
  /** The last stamp in each group of a slot's keys; null before the first one. Only the slot's shard uses it. */
  private final long[][] lastStamps = new long[Slot.COUNT][];
  private volatile long current = first;

  Watermarks() {
    Arrays.fill(writing, IDLE);
  }

  /** Returns the stamp of the shard's commit. {@link #end} must follow. */
  public synchronized long begin(int shard) {
    writing[shard] = current;
    return current;
  }

  /** Called before a tombstone with this stamp is written. */
  public void onStamped(Key key, long stamp) {
    if (lastStamps[key.slot()] == null) {
      lastStamps[key.slot()] = new long[GROUPS_OF_A_SLOT];
    }
    lastStamps[key.slot()][group(key)] = stamp;
  }

  /** This opening has given the key no later stamp. */
  public long maxStamp(Key key) {
    return lastStamps[key.slot()] == null ? 0 : lastStamps[key.slot()][group(key)];
  }

  private static int group(Key key) {
    return Math.floorMod(key.position(), GROUPS_OF_A_SLOT);
  }

  public synchronized void end(int shard) {
    writing[shard] = IDLE;
  }

  /** All commits with a lower stamp are written. */
  public synchronized long take() {
    long next = current + 1;
    current = next;
    return Math.min(next, Arrays.stream(writing).min().orElseThrow());
  }

  /** Whether the commit with this stamp was written when the watermark was taken. */
  public boolean isBefore(long stamp, long watermark) {
    long last = current;
    return watermark >= first && watermark <= last && (stamp < watermark || stamp > last);
  }
}
