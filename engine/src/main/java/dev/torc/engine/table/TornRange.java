package dev.torc.engine.table;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the keys of one slot in a table that may be damaged, a limited number at a time. It reads forwards until a
 * block cannot be read. Then a bisection finds the end of the damage, and reading continues there. One damaged block
 * loses only its own entries. Between two damaged blocks, further entries may be lost.
 */
public final class TornRange {
  public record Entry(byte[] key, byte[] value) {}

  private static final long ENOUGH_BYTES = 4 << 20;
  /** The bisection stops at this distance between two positions. */
  private static final long FINE = 1 << 16;

  private final Table table;
  /** The bytes before slot and position. */
  private final byte[] prefix;
  /** Everything before this point is read or lost. Slot and position are one number. */
  private long low;
  /** Everything from this point on is read or lost. */
  private long high;
  /** Where the current forward read began. */
  private long begun;
  private byte[] next;
  private boolean isDone;
  private boolean isTorn;

  /** @param slot as on disk, with its upper bits */
  private TornRange(Table table, byte[] prefix, int slot) {
    this.table = table;
    this.prefix = prefix;
    this.low = (long) slot << 48;
    this.high = (long) slot + 1 << 48;
    begin(low);
  }

  /**
   * The keys of database 0, and all others.
   *
   * @param prefix the bytes before the {@link DiskKey}
   */
  public static List<TornRange> of(Table table, byte[] prefix, int slot) {
    return List.of(new TornRange(table, prefix, slot), new TornRange(table, prefix, DiskKey.OUTSIDE | slot));
  }

  public Table table() {
    return table;
  }

  public byte[] prefix() {
    return prefix;
  }

  /** Whether no further entry can be read. */
  public boolean isDone() { return isDone; }

  /** Whether an entry could not be read. */
  public boolean isTorn() { return isTorn; }

  /** Called if a value cannot be decoded. */
  public void onTorn() {
    isTorn = true;
  }

  /** The next entries. The list may be empty although more entries follow. */
  public List<Entry> read(Tables tables, int limit) {
    var entries = new ArrayList<Entry>();
    var values = tables.journal().values(table);
    try (var all = tables.iterate(table)) {
      if (readForwards(all, values, entries, limit)) {
        high = begun;
        isDone = !isTorn || high == low;
        probe();
      }
    } catch (RocksDBException damaged) {
      isTorn = true;
      low = Math.max(begun, head(next));
      probe();
    }
    return entries;
  }

  /** Whether the read reached the end of the range. */
  private boolean readForwards(RocksIterator all, Journal.Values values, List<Entry> entries, int limit)
      throws RocksDBException {
    var end = place(high);
    long bytes = 0;
    for (all.seek(next); all.isValid() && Arrays.compareUnsigned(all.key(), end) < 0; all.next()) {
      if (entries.size() >= limit || bytes >= ENOUGH_BYTES) {
        return false;
      }
      var entry = new Entry(all.key(), values.of(all.key(), all));
      entries.add(entry);
      bytes += entry.value.length;
      next = Arrays.copyOf(entry.key, entry.key.length + 1);
    }
    all.status();
    return true;
  }

  private void probe() {
    isDone |= high - low < FINE;
    begin(low + (high - low) / 2);
  }

  private void begin(long place) {
    begun = place;
    next = place(place);
  }

  private byte[] place(long head) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(head).array();
  }

  private long head(byte[] key) {
    return ByteBuffer.wrap(key).getLong(prefix.length);
  }
}
