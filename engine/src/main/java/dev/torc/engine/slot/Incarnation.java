package dev.torc.engine.slot;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.Forgotten;
import dev.torc.engine.files.BootMark;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * One opening of the database, and which data of the previous one it may rely on.
 *
 * <p>
 * An actor's entry in a version vector states that every dot of that actor was seen. So a replica that may have lost a
 * write must never stamp versions as that actor again. Each actor on disk has the <em>era</em> in which it was created,
 * and is valid only in that era. A new era invalidates all actors in one write.
 *
 * <p>
 * The era continues in three cases:
 * <ul>
 * <li>after a clean stop
 * <li>after the end of the process alone, because the kernel's page cache still holds all writes
 * <li>after a power cut, if every write was on disk before its answer and the log is whole
 * </ul>
 *
 * <p>
 * In all other cases a new era begins. Examples are a failed write, a database that was opened again, and an absence
 * for which the others no longer have hints. With a new era every slot begins to catch up ({@link SlotBook}).
 *
 * @param counts how many keys each slot holds, if the stop was a clean one
 * @param clockFloor the reading above which the clocks must begin
 */
public record Incarnation(long era, Optional<SlotCounts> counts, long clockFloor) {
  public static final long FIRST_ERA = 1;

  /**
   * @param forgotten the loss that is known before the tables are read; for new tables, that which their salvage leaves
   * @param attendance knows whether the node was absent for longer than the others keep hints
   * @param after the era of the previous opening in this process; 0 at its start
   * @param salvage whether the new tables are filled from a database that was set aside
   * @param slots gets the saved trees after a clean stop; otherwise the shards build them
   */
  public static Incarnation begin(Tables tables, BootMark boot, Forgotten forgotten, Attendance attendance, long after,
      boolean salvage, SlotKnowledge slots) throws RocksDBException, IOException {
    long before = tables.metaNumber(MetaKey.ERA.bytes(), 0);
    boolean fresh = before == 0;
    boolean clean = forgotten == Forgotten.NOTHING && tables.meta(MetaKey.CLEAN.bytes()) != null;
    boolean wasAway = attendance.wasAway(tables);
    boolean lostNothing = forgotten == Forgotten.NOTHING
        && (clean && boot.exists() || boot.isOfThisBoot() || boot.isOfSyncedWrites());
    boolean kept = lostNothing && !wasAway;
    boolean hasAll = lostNothing && !fresh && !SlotBook.hasForgotten(tables);
    long era = Math.max(fresh ? FIRST_ERA : kept ? before : before + 1, fresh ? after + 1 : 0);
    var saved = clean ? tables.meta(MetaKey.COUNTS.bytes()) : null;
    boolean isEmpty = fresh && tables.meta(MetaKey.SHARED.bytes()) == null;
    var counts = isEmpty ? SlotCounts.zero() : saved == null ? null : SlotCounts.parse(saved);
    // After a possible loss, the trees must describe the records on disk. Saved trees describe what was written before.
    slots.loadForest(tables, isEmpty, clean && hasAll);
    slots.expiries().load(tables, isEmpty, clean);
    slots.databases().load(tables, clean);
    try (var batch = new WriteBatch()) {
      ForestFile.remove(tables, batch);
      tables.put(batch, Table.META, MetaKey.ERA.bytes(), number(era));
      attendance.write(tables, batch);
      tables.delete(batch, Table.META, MetaKey.CLEAN.bytes());
      tables.delete(batch, Table.META, MetaKey.COUNTS.bytes());
      tables.delete(batch, Table.META, MetaKey.DATABASES.bytes());
      SlotExpiries.remove(tables, batch);
      removeSizes(tables, batch);
      if (!lostNothing && tables.meta(MetaKey.CHANGES_STREAM.bytes()) != null) {
        tables.delete(batch, Table.META, MetaKey.CHANGES_STREAM.bytes());
      }
      if (fresh && salvage) {
        SlotBook.awaitSalvage(tables, batch, era,
            wasAway && forgotten == Forgotten.NOTHING ? Forgotten.WRITES : forgotten);
      } else if (fresh ? forgotten != Forgotten.NOTHING : !kept) {
        SlotBook.forgetAll(tables, batch, era, forgotten == Forgotten.EVERYTHING);
        SlotBook.writeAway(tables, batch, era, hasAll);
      }
      tables.writeSynced(batch);
    }
    boot.write();
    return new Incarnation(era, Optional.ofNullable(counts), greatestLease(tables));
  }

  /** The last write before a clean stop. */
  public static void end(Tables tables, SlotKnowledge slots, long[] clocks) throws RocksDBException {
    try (var batch = new WriteBatch()) {
      for (int shard = 0; shard < EngineConfig.MAX_SHARDS; shard++) {
        var key = MetaKey.numbered(MetaKey.LEASE.bytes(), shard);
        if (shard < clocks.length) {
          tables.put(batch, Table.META, key, number(clocks[shard]));
        } else {
          tables.delete(batch, Table.META, key);
        }
      }
      if (slots.counts().isComplete()) {
        tables.put(batch, Table.META, MetaKey.COUNTS.bytes(), slots.counts().bytes());
        slots.databases().save(tables, batch);
      }
      slots.expiries().save(tables, batch);
      if (slots.forest().isComplete()) {
        ForestFile.save(slots.forest(), tables, batch);
      }
      tables.put(batch, Table.META, MetaKey.CLEAN.bytes(), new byte[0]);
      tables.writeSynced(batch);
    }
  }

  public static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  public static long greatestLease(Tables tables) throws RocksDBException {
    long greatest = 0;
    for (int shard = 0; shard < EngineConfig.MAX_SHARDS; shard++) {
      greatest = Math.max(greatest, tables.metaNumber(MetaKey.numbered(MetaKey.LEASE.bytes(), shard), 0));
    }
    return greatest;
  }

  private static void removeSizes(Tables tables, WriteBatch batch) throws RocksDBException {
    var prefix = MetaKey.SIZE.bytes();
    try (var all = tables.iterate(Table.META)) {
      for (all.seek(prefix); all.isValid() && MetaKey.startsWith(all.key(), prefix); all.next()) {
        tables.delete(batch, Table.META, all.key());
      }
    }
  }
}
