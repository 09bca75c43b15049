package dev.torc.engine.scan;

import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.engine.database.Database;
import dev.torc.engine.table.Budget;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * Finds since when a tombstone has been due for reaping. Each second it reads the first entry of {@link Leftovers} in
 * some slots. An entry has the time of the last write, and a value may expire much later. So its stamp counts too.
 */
public final class OldestTombstone {
  private static final int SLOTS_IN_SECOND = 128;
  private static final long MARK_EVERY_MILLIS = 60_000;
  /** A longer delay is reported as one day. */
  private static final int MAX_MARKS = 1_440;

  /** Watermarks with the wall times at which they were taken. */
  private final NavigableMap<Long, Long> marks = new TreeMap<>();
  private int opening;
  private volatile long graceMillis;
  private ScanPoint next = ScanPoint.START;
  private long soFarMillis = Long.MAX_VALUE;
  private volatile long millis = Long.MAX_VALUE;

  /**
   * That wall time, by a pass of the last minutes; {@link Long#MAX_VALUE} if there was none. Any thread may call it.
   */
  public long millis() {
    return millis;
  }

  public void allowGrace(long someMillis) {
    graceMillis = someMillis;
  }

  public void onSecond(Database database) {
    var tables = database.enter();
    try {
      if (tables != null) {
        mark(database, tables);
        readOn(tables);
      }
    } catch (RocksDBException unread) {
      // The reaper reports the damage.
      next = new ScanPoint(next.slot() + 1, 0);
    } finally {
      database.leave();
    }
    if (next.isEnd()) {
      millis = soFarMillis;
      soFarMillis = Long.MAX_VALUE;
      next = ScanPoint.START;
    }
  }

  private void mark(Database database, Tables tables) {
    if (opening != database.opening()) {
      opening = database.opening();
      marks.clear();
    }
    long wallMillis = database.now().wallMillis();
    if (marks.isEmpty() || Math.abs(wallMillis - marks.lastEntry().getValue()) >= MARK_EVERY_MILLIS) {
      marks.putIfAbsent(tables.watermarks().take(), wallMillis);
    }
    if (marks.size() > MAX_MARKS) {
      marks.pollFirstEntry();
    }
  }

  /** The first time at which the entry with this stamp is known to have existed. */
  private long heldSinceMillis(long stamp, Tables tables) {
    var mark = tables.watermarks().isBefore(stamp, marks.firstKey()) ? marks.firstEntry() : marks.higherEntry(stamp);
    return mark == null ? Long.MAX_VALUE : mark.getValue();
  }

  private void readOn(Tables tables) throws RocksDBException {
    try (var entries = tables.keys(Table.LEFTOVERS, ScanPoint.END, new Budget(SLOTS_IN_SECOND))) {
      next = entries.read(SlotRange.ALL, next, () -> {
        if (Leftovers.isStamp(entries.value())) {
          long heldMillis = heldSinceMillis(ByteBuffer.wrap(entries.value()).getLong(), tables);
          soFarMillis = Math.min(soFarMillis, Math.max(heldMillis, entries.point().position() + graceMillis));
          entries.seek(new ScanPoint(entries.point().slot() + 1, 0));
        } else {
          entries.next();
        }
      });
    }
  }
}
