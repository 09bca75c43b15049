package dev.torc.engine.scan;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.reaping.ExpiryTimes;
import dev.torc.cluster.storage.StepContext;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Outlines;
import dev.torc.cluster.version.StoredRecord;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * An index of expiring values by time: one entry in {@link Table#EXPIRY} for each. Slots are grouped in buckets, so
 * that a shard finds its own entries. An entry is written with its value, and is deleted only by the sweep, even if the
 * value is gone before. The sweep may also plan to come back to a key, and {@link Visit}s wait here too.
 *
 * <p>
 * For each bucket the shard holds in memory where the next sweep begins. So a sweep does not start without need, and
 * does not pass entries that it has deleted. This matters if a million keys expire at once.
 */
public final class ExpiryIndex {
  private static final byte[] NOTHING = {};
  private static final int KEY_FROM = 1 + Long.BYTES;
  private static final int BUCKETS = EngineConfig.MAX_SHARDS;

  /** The name of a field may have megabytes. A prefix of its entry leads to the same place, or a little before it. */
  private static final int MAX_REACHED_BYTES = 2_048;

  private final int shard;
  private final int shards;
  private final long[] emptyBefore = new long[BUCKETS];
  /** The entry at which the next sweep begins; null for the first entry of the time in {@link #emptyBefore}. */
  private final byte[][] reached = new byte[BUCKETS][];
  private final List<Planned> planned = new ArrayList<>();

  private ExpiryTimes times = new ExpiryTimes(false);

  private record Planned(Key key, long atMillis) {}

  public ExpiryIndex(int shard, int shards) {
    this.shard = shard;
    this.shards = shards;
  }

  /** An entry that is due, and its key. */
  public record Due(byte[] entry, Key key) {}

  public void allowDelay(boolean isAllowed) {
    times = new ExpiryTimes(isAllowed);
  }

  public void forget() {
    Arrays.fill(emptyBefore, 0);
    Arrays.fill(reached, null);
  }

  /** Adds an entry for each value of the record that expires. */
  public void write(Tables tables, WriteBatch batch, Key key, byte[] diskKey, StoredRecord record)
      throws RocksDBException {
    var siblings = record.siblings();
    for (int i = 0; i < siblings.size(); i++) {
      var content = siblings.get(i).content();
      if (!content.isTombstone() && content.expiresAtMillis() != Content.NEVER) {
        write(tables, batch, key, diskKey, content.expiresAtMillis());
      }
    }
  }

  private void write(Tables tables, WriteBatch batch, Key key, byte[] diskKey, long atMillis) throws RocksDBException {
    int bucket = key.slot() % BUCKETS;
    comesBack(bucket, atMillis);
    tables.put(batch, Table.EXPIRY, entry(bucket, atMillis, diskKey), NOTHING);
  }

  /** As {@link ExpiryTimes#isPutOff}. */
  public boolean isPutOff(StoredRecord before, StoredRecord now, StepContext context) {
    return times.isPutOff(before, now, context.now().wallMillis());
  }

  /** As {@link ExpiryTimes#nextLookMillis}. */
  public long nextLookMillis(Due due, StoredRecord record, long wallMillis) {
    return times.nextLookMillis(time(due.entry), record, wallMillis);
  }

  /** The next commit adds an entry for the key. */
  public void plan(Key key, long atMillis) {
    var entry = new Planned(key, atMillis);
    if (planned.isEmpty() || !planned.getLast().equals(entry)) {
      planned.add(entry);
    }
  }

  public void writePlanned(Tables tables, WriteBatch batch) throws RocksDBException {
    for (int i = 0; i < planned.size(); i++) {
      var entry = planned.get(i);
      write(tables, batch, entry.key, DiskKey.of(entry.key), entry.atMillis);
    }
    planned.clear();
  }

  /** The next sweep takes this entry again. */
  public void giveBack(Due due) {
    comesBack(due.entry[0], time(due.entry));
  }

  /** Lets the next sweep begin at the new entry, if it is earlier than the current begin. */
  private void comesBack(int bucket, long atMillis) {
    if (atMillis <= emptyBefore[bucket]) {
      emptyBefore[bucket] = atMillis;
      reached[bucket] = null;
    }
  }

  public boolean isDue(long wallMillis) {
    for (int bucket = shard; bucket < BUCKETS; bucket += shards) {
      if (emptyBefore[bucket] <= wallMillis) {
        return true;
      }
    }
    return false;
  }

  /**
   * The first entries that are due, up to {@code limit}, or fewer with long keys. The next call continues behind them.
   * If they are not deleted, the caller must call {@link #forget}.
   */
  public List<Due> takeDue(Tables tables, int limit, long wallMillis) throws RocksDBException {
    var due = new ArrayList<Due>();
    long bytes = 0;
    for (int bucket = shard; bucket < BUCKETS && due.size() < limit; bucket += shards) {
      if (emptyBefore[bucket] > wallMillis) {
        continue;
      }
      // Without the bound, RocksDB would pass all deleted entries of the following buckets.
      // The blocks enter the cache, because the next slice begins in the same ones.
      try (var end = new Slice(new byte[] {(byte) (bucket + 1)});
          var options = new ReadOptions().setIterateUpperBound(end);
          var entries = tables.iterate(Table.EXPIRY, options)) {
        entries.seek(reached[bucket] == null ? entry(bucket, emptyBefore[bucket], NOTHING) : reached[bucket]);
        var entry = entries.isValid() ? entries.key() : null;
        while (entry != null && time(entry) <= wallMillis && due.size() < limit && bytes < Outlines.PIECE_BYTES) {
          bytes += entry.length;
          due.add(new Due(entry, DiskKey.parse(entry, KEY_FROM)));
          entries.next();
          entry = entries.isValid() ? entries.key() : null;
        }
        boolean more = entry != null;
        emptyBefore[bucket] = more ? time(entry) : Long.MAX_VALUE;
        reached[bucket] = more ? Arrays.copyOf(entry, Math.min(entry.length, MAX_REACHED_BYTES)) : null;
      }
    }
    return due;
  }

  private static long time(byte[] entry) {
    return ByteBuffer.wrap(entry).getLong(1);
  }

  private static byte[] entry(int bucket, long atMillis, byte[] diskKey) {
    return ByteBuffer.allocate(KEY_FROM + diskKey.length).put((byte) bucket).putLong(atMillis).put(diskKey).array();
  }
}
