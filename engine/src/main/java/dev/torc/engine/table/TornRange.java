package dev.torc.engine.table;

import dev.torc.cluster.data.key.Slot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Reads a range of a table that may be damaged, slot by slot and a limited number of entries at a time. It reads
 * forwards until a block cannot be read. Then a search finds the end of the damage, and reading continues there. One
 * damaged block loses only its own entries. Between two damaged blocks, further entries may be lost.
 *
 * <p>
 * A <em>place</em> is the first 8 bytes of a key behind the prefix, counted from the begin of the range.
 */
public final class TornRange {
  public record Entry(byte[] key, byte[] value) {}

  private static final long ENOUGH_BYTES = 4 << 20;
  private static final int POSITION_BITS = 48;
  private static final long END = (long) Slot.COUNT << POSITION_BITS;

  /** The search stops at this distance between two places. */
  private static final long FINE = 1 << 16;

  private final Table table;
  private final byte[] prefix;
  private final long base;

  /** The entries before this key are read or lost. */
  private byte[] next;

  /** The end of the last damage. */
  private long lostBefore;

  /** The end of what is being read. */
  private long end;

  private boolean isTorn;

  private TornRange(Table table, byte[] prefix, long base) {
    this.table = table;
    this.prefix = prefix;
    this.base = base;
    this.next = key(0);
  }

  /**
   * The keys of database 0, and all others.
   *
   * @param prefix the bytes before the {@link DiskKey}
   */
  public static List<TornRange> of(Table table, byte[] prefix) {
    return List.of(new TornRange(table, prefix, 0),
        new TornRange(table, prefix, (long) DiskKey.OUTSIDE << POSITION_BITS));
  }

  /** All rows of the ledger. Their names begin with a letter. */
  public static TornRange ofLedger() {
    var rows = new TornRange(Table.LEDGER, new byte[0], END);
    rows.end = END;
    return rows;
  }

  public Table table() {
    return table;
  }

  public byte[] prefix() {
    return prefix;
  }

  /** Begins a slot that lies behind the last one. */
  public void begin(int slot) {
    long from = (long) slot << POSITION_BITS;
    end = (slot + 1L) << POSITION_BITS;
    isTorn = lostBefore > from;
    next = place(next) < from ? key(from) : next;
  }

  /** Whether no further entry of the slot can be read. */
  public boolean isDone() { return place(next) >= end; }

  /** Whether an entry of the slot could not be read. */
  public boolean isTorn() { return isTorn; }

  /** Called if a value cannot be decoded. */
  public void onTorn() {
    isTorn = true;
  }

  /** The next entries. The list may be empty although more entries follow. */
  public List<Entry> read(Tables tables, int limit) {
    if (isDone()) {
      return List.of();
    }
    var entries = new ArrayList<Entry>();
    var values = tables.journal().values(table);
    long bytes = 0;
    try (var all = tables.iterate(table)) {
      for (all.seek(next); all.isValid(); all.next()) {
        next = all.key();
        if (isDone() || entries.size() >= limit || bytes >= ENOUGH_BYTES) {
          return entries;
        }
        entries.add(new Entry(next, values.of(next, all)));
        bytes += next.length + entries.getLast().value.length;
        next = Arrays.copyOf(next, next.length + 1);
      }
      next = key(END);
    } catch (RocksDBException damaged) {
      isTorn = true;
      lostBefore = readableAfter(tables, place(next));
      next = key(lostBefore);
    }
    return entries;
  }

  /** Doubles its steps until one has passed the damage, and then bisects that step. */
  private long readableAfter(Tables tables, long unreadable) {
    long low = unreadable;
    long high = Math.min(END, low + FINE);
    while (high < END && !isReadable(tables, high)) {
      low = high;
      high += Math.min(END - high, high - unreadable);
    }
    while (high - low > FINE) {
      long middle = low + (high - low) / 2;
      if (isReadable(tables, middle)) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return high;
  }

  private boolean isReadable(Tables tables, long place) {
    try (var all = tables.iterate(table)) {
      all.seek(key(place));
      return true;
    } catch (RocksDBException damaged) {
      return false;
    }
  }

  private byte[] key(long place) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(base + place).array();
  }

  /** {@link #END} for a key behind the range. */
  private long place(byte[] key) {
    var head = key.length < prefix.length + Long.BYTES ? Arrays.copyOf(key, prefix.length + Long.BYTES) : key;
    long place = ByteBuffer.wrap(head).getLong(prefix.length) - base;
    return MetaKey.startsWith(key, prefix) && place >= 0 ? Math.min(place, END) : END;
  }
}
