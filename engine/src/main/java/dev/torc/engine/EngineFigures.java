package dev.torc.engine;

import dev.torc.engine.config.DiskState;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.StoreMeters;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;

/**
 * The engine's figures for operators. Sizes are in bytes, and counters start with the process. RocksDB's own figures
 * cover all tables, and are 0 while the database is opened again.
 *
 * @param queuedSteps steps that wait for the shards, summed over all shards
 * @param failedReads records that could not be read, because of the disk or of damage
 * @param estimatedRecords tombstones included
 * @param estimatedLeftovers deleted keys that are not reaped yet
 * @param damageFound reads that met a damaged block or value
 * @param slotsToSalvage slots that still have to be read from a damaged database
 * @param salvagedRecords records that were read from it so far; 0 if none is being read
 */
public record EngineFigures(DiskState disk, long usableDiskBytes, long diskBytes, int queuedSteps, long batches,
    long steps, long hotHits, long hotMisses, long expiredValues, long failedReads, long memtableBytes,
    long blockCacheBytes, long pendingCompactionBytes, long runningCompactions, long runningFlushes,
    long estimatedRecords, long estimatedLeftovers, long damageFound, int slotsToSalvage, long salvagedRecords,
    long refusedHints) {

  static EngineFigures of(Database database, StoreMeters meters, int queuedSteps) {
    long usable = database.space().usableBytesOrNone();
    var salvage = database.salvage();
    var tables = database.tryEnter();
    try {
      return new EngineFigures(database.state(), usable, database.usedBytes(), queuedSteps, meters.batches.sum(),
          meters.steps.sum(),
          meters.hotHits.sum(), meters.hotMisses.sum(), meters.expired.sum(), meters.failedReads.sum(),
          figure(tables, "cur-size-all-mem-tables"), shared(tables, "block-cache-usage"),
          figure(tables, "estimate-pending-compaction-bytes"), shared(tables, "num-running-compactions"),
          shared(tables, "num-running-flushes"), shared(tables, "estimate-num-keys"),
          tables == null ? 0 : tables.estimatedKeys(Table.LEFTOVERS), database.damage().count(),
          database.book().awaiting(), salvage == null ? 0 : salvage.records(), meters.refusedHints.sum());
    } finally {
      if (tables != null) {
        database.leave();
      }
    }
  }

  private static long figure(Tables tables, String property) {
    return tables == null ? 0 : tables.figure(property);
  }

  private static long shared(Tables tables, String property) {
    return tables == null ? 0 : tables.sharedFigure(property);
  }
}
