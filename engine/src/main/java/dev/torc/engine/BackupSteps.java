package dev.torc.engine;

import dev.torc.cluster.ring.SlotSet;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a running node is copied. Each step begins when all nodes have completed the one before:
 * <ol>
 * <li>{@link #prepare} writes what is in memory to files, and waits for large batches. This may take long.
 * <li>{@link #hold} stops what would make the copies of the nodes contradict each other
 * ({@link dev.torc.cluster.storage.StepContext#keepsAll}), and waits until the locks of batches have ended. So the
 * writes of each batch are in the records of a majority, or in none.
 * <li>{@link #take} copies the database. Its files are hard links, so this takes a moment.
 * <li>{@link #finish} ends the hold, and gives the copy its name.
 * </ol>
 */
public final class BackupSteps {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSteps.class);
  /** After this time a node continues as usual, because the program that asked for the backup may have ended. */
  public static final int HOLD_MILLIS = 10_000;
  /** The directory of a copy while it is uploaded. */
  public static final String UPLOAD = ".upload";

  private static final long LOCKS_MILLIS = HOLD_MILLIS / 2;
  private static final long LARGE_BATCH_MILLIS = 180_000;
  private static final long LARGE_BATCH_POLL_NANOS = 50_000_000;
  private static final long LOOK_NANOS = 2_000_000;

  /** The name of a copy until it is complete. No name of a backup begins with a dot. */
  private static final String UNFINISHED = ".unfinished";
  private static final String DEVICE = "unix:dev";

  private final Database database;
  private final LedgerWorker ledger;
  private final Path data;
  private final Path backups;
  /** Whether the unfinished copy is whole, and was made within a hold. A failed step may have left another one. */
  private volatile boolean isTaken;

  BackupSteps(Database database, LedgerWorker ledger) {
    this.ledger = ledger;
    this.database = database;
    this.data = database.config().directory().toAbsolutePath();
    this.backups = data.resolve(DiskSpace.BACKUPS);
  }

  /** @throws EngineException if there can be no copy of this name */
  public void prepare(String name) {
    if (database.keepsAll()) {
      throw new EngineException("another backup is being made");
    }
    if (database.book().isInDoubt()) {
      throw new EngineException("it is not known yet whether this database is an older copy; start the other nodes");
    }
    requireNone(name);
    step(open -> {
      Files.createDirectories(backups);
      deleteUnfinished();
      var tables = data.resolve(Tables.DIRECTORY);
      if (!Files.getAttribute(backups, DEVICE).equals(Files.getAttribute(tables, DEVICE))) {
        throw new EngineException(backups + " is on another file system than " + tables
            + ", so it cannot have hard links to its files");
      }
      open.flush();
    });
    awaitLargeBatches();
  }

  /** Their merges would outlast the hold, in which all other batches wait. */
  private void awaitLargeBatches() {
    stayPrepared();
    ledger.performWaiting();
    if (!ledger.hasPieces()) {
      return;
    }
    long untilMillis = database.now().steadyMillis() + LARGE_BATCH_MILLIS;
    while (ledger.hasPieces() && database.now().steadyMillis() < untilMillis
        && !Thread.currentThread().isInterrupted()) {
      stayPrepared();
      LockSupport.parkNanos(LARGE_BATCH_POLL_NANOS);
    }
    step(Tables::flush);
    stayPrepared();
  }

  /** No large batch begins here for the time of a hold. */
  public void stayPrepared() {
    database.deferLargeBatches(HOLD_MILLIS);
  }

  /** @throws EngineException if a batch still locks a key after half of the hold */
  public void hold() {
    long untilMillis = database.now().steadyMillis() + LOCKS_MILLIS;
    database.keepAll(HOLD_MILLIS);
    // A vote that began before the hold has its lock after this call.
    ledger.performWaiting();
    while (ledger.hasLocks()) {
      if (database.now().steadyMillis() >= untilMillis) {
        database.keepAll(0);
        throw new EngineException("an ordered command was not decided within " + LOCKS_MILLIS / 1000
            + " s; try again when a majority of the replicas of each key is up");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /** @throws EngineException if the database cannot be copied, or if it was not held all the time */
  public void take() {
    requireHold();
    step(open -> {
      deleteUnfinished();
      Files.createDirectories(backups.resolve(UNFINISHED));
      open.copyTo(backups.resolve(UNFINISHED).resolve(Backup.DATABASE));
    });
    requireHold();
    isTaken = true;
  }

  /** @param id the same word for all nodes, and another one for each backup */
  public Path finish(String name, String id, byte[] policies) {
    return finish(name, name, id, policies);
  }

  public Path finish(String directory, String name, String id, byte[] policies) {
    database.keepAll(0);
    requireNone(directory);
    if (!isTaken) {
      throw new EngineException("there is no copy for the backup " + name
          + "; KV.BACKUP FINISH is allowed only after HOLD and TAKE have succeeded");
    }
    step(open -> {
      var copy = backups.resolve(UNFINISHED);
      SyncedFile.write(copy.resolve(Backup.POLICIES), policies);
      new Backup(copy, NodeIdentity.inDirectory(data).id(), database.now().wallMillis(), name, id).seal();
      Files.move(copy, backups.resolve(directory), StandardCopyOption.ATOMIC_MOVE);
      isTaken = false;
      SyncedFile.sync(backups);
    });
    LOG.info("this node's copy of the backup {} is complete, in {}", name, backups.resolve(directory));
    return backups.resolve(directory);
  }

  /** The slots in which the database has all that this node has acknowledged. */
  public SlotSet wholeSlots() {
    return SlotSet.where(slot -> !database.book().wholeness(slot).hasForgotten());
  }

  /** @param isUnfinished whether the upload has ended between {@link #hold} and {@link #finish} */
  public void discardUpload(boolean isUnfinished) {
    try {
      if (isUnfinished) {
        database.keepAll(0);
        deleteUnfinished();
      }
      DirectoryTree.delete(backups.resolve(UPLOAD));
    } catch (IOException failed) {
      LOG.warn("the copy in {} cannot be deleted: {}", backups, failed.toString());
    }
  }

  private void deleteUnfinished() throws IOException {
    isTaken = false;
    DirectoryTree.delete(backups.resolve(UNFINISHED));
  }

  private void requireNone(String name) {
    if (Files.exists(backups.resolve(name))) {
      throw new EngineException(backups.resolve(name) + " exists already; delete it, or choose another name");
    }
  }

  private void requireHold() {
    if (!database.keepsAll()) {
      throw new EngineException("the copy was not complete within " + HOLD_MILLIS / 1000
          + " s after KV.BACKUP HOLD; try again when the disk has less work");
    }
  }

  private interface Step {
    void on(Tables open) throws IOException, RocksDBException;
  }

  private void step(Step step) {
    var open = database.enter();
    try {
      if (open == null) {
        throw new EngineException(database.refusal());
      }
      step.on(open);
    } catch (IOException | RocksDBException failed) {
      throw new EngineException("the database cannot be copied to " + backups + ": " + failed, failed);
    } finally {
      database.leave();
    }
  }
}
