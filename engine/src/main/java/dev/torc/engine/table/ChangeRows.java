package dev.torc.engine.table;

import dev.torc.engine.config.EngineConfig;
import dev.torc.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * The rows of {@link Table#CHANGES}: one queue for each shard. A row's key is its shard and its <em>offset</em>, the
 * bytes of that shard's rows up to its end. So two offsets give the size of a queue, and no read passes a deleted row.
 * Each shard adds its own rows, and one other thread at a time reads and removes them.
 */
public final class ChangeRows {
  private static final int SHARDS = EngineConfig.MAX_SHARDS;

  private final Tables tables;
  private final AtomicLongArray written = new AtomicLongArray(SHARDS);
  private volatile Offsets removed = new Offsets(new long[SHARDS]);

  /** A place in each queue. */
  public static final class Offsets {
    private final long[] ofShard;

    private Offsets(long[] ofShard) {
      this.ofShard = ofShard;
    }
  }

  /** The first rows of the queues. */
  public static final class Page {
    private final List<Bytes> rows = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();
    private final Offsets end;
    private long bytes;
    private boolean isLast = true;

    private Page(Offsets begin) {
      this.end = new Offsets(begin.ofShard.clone());
    }

    public List<Bytes> rows() {
      return rows;
    }

    /** Whether it reaches the offsets that were asked for. */
    public boolean isLast() { return isLast; }
  }

  ChangeRows(Tables tables) {
    this.tables = tables;
  }

  /** Called once, before the first row is added. */
  public void load() throws RocksDBException {
    if (!tables.has(Table.CHANGES)) {
      return;
    }
    var stored = tables.meta(MetaKey.CHANGES_REMOVED.bytes());
    if (stored != null) {
      ByteBuffer.wrap(stored).asLongBuffer().get(removed.ofShard);
    }
    for (int shard = 0; shard < SHARDS; shard++) {
      var live = new RowRange(Table.CHANGES, key(shard, removed.ofShard[shard] + 1), key(shard + 1, 0));
      try (var rows = tables.iterate(live, new Budget(Long.MAX_VALUE))) {
        for (rows.seekToLast(); rows.isPaused();) {
          rows.resume();
        }
        written.set(shard, rows.isValid() ? offsetOf(rows.key()) : removed.ofShard[shard]);
      }
    }
  }

  /** {@link #onWritten} follows, if the batch is written. */
  public void add(WriteBatch batch, int shard, byte[] row) throws RocksDBException {
    tables.put(batch, Table.CHANGES, key(shard, written.get(shard) + row.length), row);
  }

  public void onWritten(int shard, byte[] row) {
    written.addAndGet(shard, row.length);
  }

  /** Behind the rows that are written now. */
  public Offsets end() {
    return new Offsets(IntStream.range(0, SHARDS).mapToLong(written::get).toArray());
  }

  /** Of all rows. Any thread may ask. */
  public long bytes() {
    long removedBytes = Arrays.stream(removed.ofShard).sum();
    return Arrays.stream(end().ofShard).sum() - removedBytes;
  }

  /** @param maxBytes the page ends with the row that reaches this size */
  public Page read(Offsets until, long maxBytes) throws RocksDBException {
    var page = new Page(removed);
    for (int shard = 0; shard < SHARDS; shard++) {
      if (page.end.ofShard[shard] < until.ofShard[shard]) {
        read(page, shard, until.ofShard[shard], maxBytes);
      }
      page.isLast &= page.end.ofShard[shard] >= until.ofShard[shard];
    }
    return page;
  }

  private void read(Page page, int shard, long until, long maxBytes) throws RocksDBException {
    var offsets = page.end.ofShard;
    try (var rows = tables.iterate(Table.CHANGES)) {
      for (boolean isFirst = true; offsets[shard] < until && page.bytes < maxBytes; isFirst = false) {
        if (isFirst) {
          rows.seek(key(shard, offsets[shard] + 1));
        } else {
          rows.next();
        }
        var row = rows.isValid() ? rows.value() : null;
        if (row == null || !Arrays.equals(rows.key(), key(shard, offsets[shard] + row.length))) {
          var why = "a row of changes is missing";
          throw new RocksDBException(why, new Status(Status.Code.NotFound, Status.SubCode.None, why));
        }
        offsets[shard] += row.length;
        page.bytes += row.length;
        page.rows.add(Bytes.of(row));
        page.keys.add(key(shard, offsets[shard]));
      }
    }
  }

  /**
   * Syncs the batch, with the deletion of the last page that was read. A range for each page would slow down the reads
   * until the next flush.
   */
  public void remove(Page page, WriteBatch batch) throws RocksDBException {
    for (var key : page.keys) {
      tables.delete(batch, Table.CHANGES, key);
    }
    removeUpTo(page.end, batch);
  }

  /** Syncs the batch, with the deletion of all rows. Most of their files are freed at once. */
  public void removeAll(WriteBatch batch) throws RocksDBException {
    var begin = removed;
    var end = end();
    var ranges = IntStream.range(0, SHARDS).filter(shard -> begin.ofShard[shard] < end.ofShard[shard])
        .mapToObj(shard -> new RowRange(Table.CHANGES, key(shard, 0), key(shard, end.ofShard[shard] + 1))).toList();
    for (var range : ranges) {
      tables.delete(batch, range);
    }
    removeUpTo(end, batch);
    for (var range : ranges) {
      tables.deleteFiles(range);
    }
  }

  private void removeUpTo(Offsets end, WriteBatch batch) throws RocksDBException {
    var value = ByteBuffer.allocate(SHARDS * Long.BYTES);
    value.asLongBuffer().put(end.ofShard);
    tables.put(batch, Table.META, MetaKey.CHANGES_REMOVED.bytes(), value.array());
    tables.writeUnsynced(batch);
    removed = end;
    tables.sync();
  }

  private static byte[] key(int shard, long offset) {
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) shard).putLong(offset).array();
  }

  private static long offsetOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }
}
