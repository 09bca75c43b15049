package dev.torc.engine.store;

import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.scan.CollectionCounts;
import dev.torc.engine.scan.StoredOutlines;
import dev.torc.engine.scan.Summarizing;
import dev.torc.engine.slot.SlotFindings;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles slots whose records on disk are not what was written. Such a slot is marked as incomplete, gets a new actor,
 * and catches up.
 */
final class ChangedSlots implements SlotFindings {
  private static final Logger LOG = LoggerFactory.getLogger(ChangedSlots.class);

  private final Database database;
  private final HotRecords hot;
  private final Actors actors;
  private final CollectionCounts collections;
  private final Summarizing summarizing;

  ChangedSlots(Database database, HotRecords hot, Actors actors, CollectionCounts collections,
      Summarizing summarizing) {
    this.summarizing = summarizing;
    this.collections = collections;
    this.database = database;
    this.hot = hot;
    this.actors = actors;
  }

  @Override
  public void onUnreadable(int slot, Exception cause) {
    if (!database.damage().note("slot " + slot, cause)) {
      LOG.error("slot {} cannot be read: {}", slot, EngineException.line(cause));
    }
  }

  @Override
  public void onDifference(int slot) {
    LOG.error("slot {} is not on disk as it was written: the disk or the memory changed it. Its records are fetched"
        + " from the other replicas. Until then it does not count in read quorums", slot);
    // The cache may still hold the correct records. A merge with those of other replicas would then find no difference,
    // and the disk would stay wrong.
    hot.removeSlot(slot);
    summarizing.begin();
    long era = database.incarnation().era();
    database.book().forget(slot, era);
    // The counts and trees now describe the changed records, so a later check cannot find the difference again.
    database.write(tables -> {
      try (var batch = new WriteBatch()) {
        actors.renew(tables, batch, era, slot);
        database.book().write(tables, batch, slot);
        StoredOutlines.removeSlot(tables, batch, slot);
        collections.removeSlot(slot, tables, batch);
      }
    });
  }
}
