package dev.torc.engine.slot;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * When this node was last in contact with most of the others. After a long absence they have dropped the hints for it,
 * so it has to catch up. A node is absent while it is off, paused or isolated.
 *
 * <p>
 * The time is also on disk, by the wall clock, because no other clock runs while the machine is off. If the wall clock
 * was set back, an absence is not detected.
 */
public final class Attendance {
  private static final long EVERY_MILLIS = 10_000;
  /**
   * A running node that is isolated for less than this does not count as absent, even if the others keep hints for a
   * shorter time.
   */
  private static final long SHORTEST_MILLIS = 60_000;

  private final Supplier<Moment> time;
  private final long maxAbsenceMillis;
  private volatile boolean isInTouch;
  private long lastMillis;
  private long nextMillis;

  public Attendance(Supplier<Moment> time, long maxAbsenceMillis) {
    this.time = time;
    this.maxAbsenceMillis = maxAbsenceMillis;
    this.lastMillis = time.get().wallMillis();
  }

  /**
   * Called when the database opens. It compares the current time with the time on disk, or with the time in memory if
   * the disk has none. An absence that is not too long yet continues.
   */
  boolean wasAway(Tables tables) throws RocksDBException {
    long now = time.get().wallMillis();
    long last = Math.min(now, tables.metaNumber(MetaKey.ALIVE.bytes(), lastMillis));
    boolean isTooLong = now - last > maxAbsenceMillis;
    lastMillis = isTooLong ? now : last;
    return isTooLong;
  }

  /** Adds the time since which the node may have missed writes. */
  void write(Tables tables, WriteBatch batch) throws RocksDBException {
    tables.put(batch, Table.META, MetaKey.ALIVE.bytes(), Incarnation.number(lastMillis));
  }

  /** Called by any thread while this node reaches most of the others, or while there are no others. */
  public void onContact() {
    isInTouch = true;
  }

  /**
   * Whether the node is in contact again after an absence that was too long. Then the database must be opened again, as
   * after a restart.
   */
  public boolean isBack() {
    return isInTouch && time.get().wallMillis() - lastMillis > Math.max(SHORTEST_MILLIS, maxAbsenceMillis);
  }

  /** Called once a second. Writes the time to disk every ten seconds, without a sync. */
  public void note(Tables tables) throws RocksDBException {
    if (!isInTouch) {
      return;
    }
    isInTouch = false;
    var now = time.get();
    lastMillis = now.wallMillis();
    if (now.steadyMillis() < nextMillis) {
      return;
    }
    nextMillis = now.steadyMillis() + EVERY_MILLIS;
    try (var batch = new WriteBatch()) {
      write(tables, batch);
      tables.write(batch);
    }
  }
}
