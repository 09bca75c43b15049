package dev.torc.engine.table;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Reads one page of a table by slot and position. The table's keys are {@link DiskKey}s, so those of database 0 are
 * apart from all others. The cursor merges both groups. While a node has only keys of database 0, it reads one group.
 *
 * <p>
 * When its {@link Budget} is spent, it stops before the next position, because no page could begin within one. It is
 * then not valid, and the next page begins at {@link #point}. That lies behind the first seek.
 */
public final class KeyCursor implements AutoCloseable {
  private static final long END = ScanPoint.END.number();

  /** One or two. */
  private final List<Group> groups = new ArrayList<>(2);
  private final Journal.Values values;
  private final Budget budget;
  private Group current;
  /** The place of the last entry or of the first seek; negative before that. */
  private long begunPlace = -1;
  private boolean isValid;
  private long lastWantedPosition = Long.MAX_VALUE;

  /**
   * @param end no entry from this point on is read
   * @param withFirst whether keys of database 0 are read
   * @param withOthers whether all other keys are read
   */
  KeyCursor(Tables tables, Table table, ScanPoint end, boolean withFirst, boolean withOthers, Budget budget) {
    this.budget = budget;
    values = tables.journal().values(table);
    if (withFirst) {
      groups.add(new Group(tables, table, end, false));
    }
    if (withOthers) {
      groups.add(new Group(tables, table, end, true));
    }
    current = groups.getFirst();
  }

  /** Lets the cursor go on with the next slot if it pauses behind this position. It may then omit later entries. */
  public void wantOnlyUpTo(long position) {
    lastWantedPosition = position;
  }

  /** Moves forwards only. */
  public void seek(ScanPoint point) throws RocksDBException {
    begunPlace = begunPlace < 0 ? point.number() : begunPlace;
    for (var group : groups) {
      if (group.place < point.number()) {
        group.seek(point);
      }
    }
    settle();
  }

  public void next() throws RocksDBException {
    current.entries.next();
    current.read();
    settle();
  }

  /** Handles the entry of a valid cursor, and moves on. */
  public interface Step {
    void take() throws RocksDBException;
  }

  /** Reads ascending ranges of slots from a point on. Returns where the next page begins. */
  public ScanPoint read(List<SlotRange> ranges, ScanPoint from, Step step) throws RocksDBException {
    for (var range : ranges) {
      if (range.to() < from.slot()) {
        continue;
      }
      var start = range.from() > from.slot() ? new ScanPoint(range.from(), 0) : from;
      if (begunPlace >= 0 && budget.isSpent() && current.place < start.number()) {
        return start;
      }
      seek(start);
      while (isValid && point().slot() <= range.to()) {
        step.take();
      }
      if (point().slot() <= range.to()) {
        return point();
      }
    }
    return ScanPoint.END;
  }

  public boolean isValid() { return isValid; }

  /** No entry lies between the last move and this point. It is {@link ScanPoint#END} if none is left. */
  public ScanPoint point() {
    return ScanPoint.ofNumber(current.place);
  }

  public Key key() {
    return DiskKey.parse(current.key, 0);
  }

  public byte[] value() throws RocksDBException {
    return values.of(current.key, current.entries);
  }

  /** As {@link TableCursor#skipValue}. */
  public void skipValue() {
    current.entries.skipValue();
  }

  @Override
  public void close() {
    groups.reversed().forEach(group -> group.entries.close());
  }

  /**
   * A group passes its deleted entries only when the other one has reached them. If both groups have a key at the same
   * place, the one in database 0 comes first.
   */
  private void settle() throws RocksDBException {
    while (true) {
      current = groups.getLast().place < groups.getFirst().place ? groups.getLast() : groups.getFirst();
      isValid = current.place < END && (current.place == begunPlace || !budget.isSpent());
      if (!isValid || !current.entries.isPaused()) {
        begunPlace = isValid ? current.place : begunPlace;
        return;
      }
      if (point().position() > lastWantedPosition) {
        current.seek(new ScanPoint(point().slot() + 1, 0));
      } else {
        current.entries.resume();
        current.read();
      }
    }
  }

  /** The keys of database 0, or all others. */
  private final class Group {
    private final boolean isOutside;
    private final TableCursor entries;
    private byte[] key;
    /** Slot and position as one number; negative before the first seek. */
    private long place = -1;

    private Group(Tables tables, Table table, ScanPoint end, boolean isOutside) {
      this.isOutside = isOutside;
      this.entries = tables.iterate(
          new RowRange(table, DiskKey.of(ScanPoint.START, isOutside), DiskKey.of(end, isOutside)), budget, true);
    }

    private void seek(ScanPoint point) throws RocksDBException {
      entries.seek(DiskKey.of(point, isOutside));
      read();
    }

    private void read() {
      key = entries.isValid() || entries.isPaused() ? entries.key() : null;
      place = key == null ? END : new ScanPoint(DiskKey.slot(key, 0), DiskKey.position(key, 0)).number();
    }
  }
}
