package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StepContext;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.repair.reaping.ExpiryTimes;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.DiskKey;
import dev.torc.engine.table.RowRange;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import dev.torc.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An index of expiring values by time: one entry in {@link Table#EXPIRY} for each. Slots are grouped in buckets, so
 * that a shard finds its own entries. An entry is written with its value. If the value goes earlier, only a far entry
 * is deleted with it. The sweep may also plan to come back to a key, and {@link Visit}s wait here too.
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
  private static final long LOOK_AHEAD_MILLIS = 5_000;

  private final int shard;
  private final int shards;
  /** For each bucket, the entry at which the next sweep begins. */
  private final byte[][] reached = new byte[BUCKETS][];
  private final List<Planned> planned = new ArrayList<>();

  private final Visits visits = new Visits();
  /** The time of the last sweep. An earlier entry would make the next one pass the deleted entries again. */
  private long sweptMillis;
  /** The bucket with which the next sweep begins. */
  private int nextBucket;
  private volatile long firstMillis = Long.MAX_VALUE;
  private ExpiryTimes times = new ExpiryTimes(false);

  private record Planned(Key key, long atMillis) {}

  public ExpiryIndex(int shard, int shards) {
    this.shard = shard;
    this.nextBucket = shard;
    this.shards = shards;
    forget();
  }

  /** An entry that is due, and its key. */
  public record Due(byte[] entry, Key key, Bytes value) {
    public long atMillis() {
      return time(entry);
    }
  }

  public Visits visits() {
    return visits;
  }

  public void allowDelay(boolean isAllowed) {
    times = new ExpiryTimes(isAllowed);
  }

  public void forget() {
    Arrays.setAll(reached, bucket -> entry(bucket, 0, NOTHING));
  }

  /** Adds an entry for each value of a changed record that expires. */
  public void write(Tables tables, WriteBatch batch, Key key, byte[] diskKey, StoredRecord before, StoredRecord record,
      long wallMillis) throws RocksDBException {
    long farMillis = ExpiryTimes.farExpiry(before, wallMillis);
    if (farMillis != Content.NEVER) {
      tables.delete(batch, Table.EXPIRY, entry(key.slot() % BUCKETS, farMillis, diskKey));
    }
    var siblings = record.siblings();
    for (int i = 0; i < siblings.size(); i++) {
      var content = siblings.get(i).content();
      if (!content.isTombstone() && content.expiresAtMillis() != Content.NEVER) {
        boolean isMoved = farMillis != Content.NEVER && ExpiryTimes.farExpiry(record, wallMillis) != Content.NEVER
            && tables.has(Table.SUMMARIES);
        long atMillis = isMoved ? ExpiryTimes.sharedMillis(key, content.expiresAtMillis()) : content.expiresAtMillis();
        write(tables, batch, key, diskKey, Math.max(atMillis, Math.min(sweptMillis, wallMillis)), NOTHING);
      }
    }
  }

  private void write(Tables tables, WriteBatch batch, Key key, byte[] diskKey, long atMillis, byte[] value)
      throws RocksDBException {
    var entry = entry(key.slot() % BUCKETS, atMillis, diskKey);
    comesBack(entry);
    tables.put(batch, Table.EXPIRY, entry, value);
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
      write(tables, batch, entry.key, DiskKey.of(entry.key), entry.atMillis, NOTHING);
    }
    planned.clear();
    for (var entry : visits.takeUnwritten()) {
      var key = entry.visit().key();
      write(tables, batch, key, DiskKey.of(key), entry.atMillis(), entry.visit().value());
    }
  }

  /** The next sweep takes this entry again. */
  public void giveBack(Due due) {
    comesBack(due.entry);
  }

  /** Lets the next sweep begin at the entry, if it is earlier than the current begin. */
  private void comesBack(byte[] entry) {
    int bucket = entry[0];
    if (Arrays.compareUnsigned(entry, reached[bucket]) < 0) {
      beginAt(entry);
      firstMillis = Math.min(firstMillis, time(entry));
    }
  }

  private void beginAt(byte[] entry) {
    reached[entry[0]] = Arrays.copyOf(entry, Math.min(entry.length, MAX_REACHED_BYTES));
  }

  public boolean isDue(long wallMillis) {
    return reachedMillis() <= wallMillis;
  }

  /** A sweep begins, so the entries of the sweeps before are done. */
  public void onSweep(long wallMillis) {
    long reachedMillis = reachedMillis();
    firstMillis = reachedMillis > 0 ? reachedMillis : Math.min(firstMillis, wallMillis);
  }

  /** No entry that waits or is being swept is earlier. Any thread may call it. */
  public long firstMillis() {
    return firstMillis;
  }

  /** No entry is earlier. It is 0 until each bucket was read. */
  private long reachedMillis() {
    long first = Long.MAX_VALUE;
    for (int bucket = shard; bucket < BUCKETS; bucket += shards) {
      first = Math.min(first, time(reached[bucket]));
    }
    return first;
  }

  /**
   * Entries that are due, up to {@code limit}, or fewer with long keys. The buckets take turns to be first. The next
   * call continues behind these entries. If they are not deleted, the caller must call {@link #forget}.
   */
  public List<Due> takeDue(Tables tables, int limit, long wallMillis) throws RocksDBException {
    sweptMillis = wallMillis;
    var due = new ArrayList<Due>();
    var budget = new Budget(limit, Outlines.PIECE_BYTES);
    int first = nextBucket;
    for (int turn = 0; turn < BUCKETS && !budget.isSpent(); turn += shards) {
      int bucket = (first + turn) % BUCKETS;
      if (time(reached[bucket]) <= wallMillis) {
        nextBucket = due.isEmpty() ? (bucket + shards) % BUCKETS : nextBucket;
        take(bucket, tables, budget, due);
      }
    }
    return due;
  }

  private void take(int bucket, Tables tables, Budget budget, List<Due> into) throws RocksDBException {
    // The deleted entries of the far future are not passed.
    var end = entry(bucket, sweptMillis + LOOK_AHEAD_MILLIS, NOTHING);
    try (var entries = tables.iterate(new RowRange(Table.EXPIRY, reached[bucket], end), budget)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        var entry = entries.key();
        if (time(entry) > sweptMillis) {
          break;
        }
        var key = DiskKey.parse(entry, KEY_FROM);
        into.add(new Due(entry, key, key.isElement() ? Bytes.of(entries.value()) : Bytes.EMPTY));
      }
      beginAt(entries.isValid() || entries.isPaused() ? entries.key() : end);
    }
  }

  private static long time(byte[] entry) {
    return ByteBuffer.wrap(entry).getLong(1);
  }

  private static byte[] entry(int bucket, long atMillis, byte[] diskKey) {
    return ByteBuffer.allocate(KEY_FROM + diskKey.length).put((byte) bucket).putLong(atMillis).put(diskKey).array();
  }
}
