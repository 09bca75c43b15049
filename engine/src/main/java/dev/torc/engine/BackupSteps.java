package dev.torc.engine;

import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.restore.BackupHolds;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.database.Database;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a running node is copied. Each step begins when all nodes have completed the one before:
 * <ol>
 * <li>{@link #prepare} writes what is in memory to files, and waits for the merges of large batches. This may take
 * long. From now on the node removes nothing ({@link dev.torc.cluster.data.storage.StepContext#keepsAll}).
 * <li>{@link #hold(int, String)} stops the votes, waits until the locks of batches have ended, and fixes the content of
 * the copy. Its files are written in the background.
 * <li>{@link #take} ends the hold. If that has lasted until now, all copies were fixed within it. If the same is true
 * of each node, the writes of each batch are in the records of a majority, or in none.
 * <li>{@link #finish} waits for the files, and gives the copy its name.
 * </ol>
 *
 * <p>
 * A node of format 6 fixes its copy only in the third step. Beside such a node, {@link #hold()} does the same, and the
 * hold lasts until the last step.
 *
 * <p>
 * Only the hold delays clients. If the merge of a large batch outlasts it, the leader repeats the attempt.
 */
public final class BackupSteps {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSteps.class);
  /** After this time without a step a node continues as usual, because the leader of the backup may have ended. */
  public static final int PREPARED_MILLIS = BackupHolds.MAX_MILLIS;
  /** The directory of a copy while it is uploaded. */
  public static final String UPLOAD = ".upload";
  /** The beginning of the directories that exist while a snapshot is read. */
  public static final String SNAPSHOT = ".snapshot-";

  private static final long LOCKS_MILLIS = PREPARED_MILLIS / 2;
  /** A preparation ends after this wait, because its leader has a timeout. The next attempt waits again. */
  private static final long MERGE_MILLIS = 180_000;
  private static final long MERGE_POLL_NANOS = 50_000_000;
  private static final long LOOK_NANOS = 2_000_000;

  /** The name of a copy until it is complete. No name of a backup begins with a dot. */
  private static final String UNFINISHED = ".unfinished";
  private static final String DEVICE = "unix:dev";

  private enum Stage {
    IDLE,
    HELD,
    /** The node is held, and the content of its copy is fixed. */
    FIXED,
    /** As before, but other nodes may not have fixed theirs yet. */
    FIXED_BEFORE_OTHERS,
    TAKEN
  }

  private final Database database;
  private final LedgerWorker ledger;
  private final Path data;
  private final Path backups;
  private Stage stage = Stage.IDLE;
  /** Empty after a complete backup. */
  private String preparedName = "";
  /** The backup that has ordered the last hold; empty if it has named no id. Two backups may have one name. */
  private String heldId = "";
  /** Ends when the files of the unfinished copy are written. */
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  BackupSteps(Database database, LedgerWorker ledger) {
    this.ledger = ledger;
    this.database = database;
    this.data = database.config().directory().toAbsolutePath();
    this.backups = data.resolve(DiskSpace.BACKUPS);
  }

  /** @throws EngineException if there can be no copy of this name */
  public synchronized void prepare(String name) {
    refuseIfBusy(isPreparedForOther(name));
    if (database.book().isInDoubt()) {
      throw new EngineException("it is not known yet whether this database is an older copy; start the other nodes");
    }
    requireNone(name);
    preparedName = name;
    discard();
    step(open -> {
      Files.createDirectories(backups);
      var tables = data.resolve(Tables.DIRECTORY);
      if (!Files.getAttribute(backups, DEVICE).equals(Files.getAttribute(tables, DEVICE))) {
        throw new EngineException(backups + " is on another file system than " + tables
            + ", so it cannot have hard links to its files");
      }
      open.flush();
      if (open.has(Table.CHANGES) && open.changes().bytes() < database.config().memtableBytes()) {
        // Otherwise the copy would have the files of rows that are uploaded and deleted.
        open.compact(Table.CHANGES);
      }
    });
    awaitMerges();
  }

  private boolean isPreparedForOther(String name) {
    return !preparedName.isEmpty() && !name.equals(preparedName);
  }

  /** A backup whose leader has ended keeps the node for {@link #PREPARED_MILLIS} at most. */
  private void refuseIfBusy(boolean isOfOther) {
    if (isOfOther && database.keepsAll()) {
      throw new EngineException("another backup is being made");
    }
  }

  /** They would outlast the hold. Later ones do not count, because there may always be some. */
  private void awaitMerges() {
    stayPrepared();
    ledger.performWaiting();
    var merges = ledger.halfMerged();
    if (merges.isEmpty()) {
      return;
    }
    long untilMillis = database.now().steadyMillis() + MERGE_MILLIS;
    while (!Collections.disjoint(merges, ledger.halfMerged()) && database.now().steadyMillis() < untilMillis
        && !Thread.currentThread().isInterrupted()) {
      stayPrepared();
      LockSupport.parkNanos(MERGE_POLL_NANOS);
    }
    step(Tables::flush);
    stayPrepared();
  }

  /** It does not block. */
  public void stayPrepared() {
    database.keepAll(PREPARED_MILLIS);
  }

  /**
   * @param millis after this time the node votes again
   * @param id as for {@link #finish}, or empty
   * @throws EngineException if a batch keeps its lock for long, or if the database cannot be copied
   */
  public synchronized void hold(int millis, String id) {
    refuseIfBusy(stage != Stage.IDLE && !id.equals(heldId));
    discard();
    heldId = id;
    // Otherwise the node may have removed a record since another node has fixed its copy.
    if (database.keepsAll()) {
      holdVotes(millis);
      fix(Stage.FIXED);
    }
  }

  /** As {@link #hold(int, String)}, for a leader that names no time. One of format 6 does not repeat an attempt. */
  public synchronized void hold() {
    refuseIfBusy(stage != Stage.IDLE && !heldId.isEmpty());
    discard();
    heldId = "";
    holdVotes(database.format() > Format.SIXTH ? BackupHolds.SHORT_MILLIS : BackupHolds.MAX_MILLIS);
    stage = Stage.HELD;
  }

  /** The wait for a decision continues after the hold. So the leader learns how long a hold must be. */
  private void holdVotes(int millis) {
    long untilMillis = database.now().steadyMillis() + LOCKS_MILLIS;
    database.keepAll(PREPARED_MILLIS);
    database.holdVotes(millis);
    while (!ledger.awaitLocks(Math.max(1, untilMillis - database.now().steadyMillis()))) {
      if (!ledger.halfMerged().isEmpty() && !database.holdsVotes()) {
        return;
      }
      if (ledger.halfMerged().isEmpty() && database.now().steadyMillis() >= untilMillis) {
        release();
        throw new EngineException("an ordered command was not decided within " + LOCKS_MILLIS / 1000
            + " s; try again when a majority of the replicas of each key is up");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /** It does nothing if the hold has ended. */
  private void fix(Stage next) {
    if (!database.holdsVotes()) {
      return;
    }
    var fixed = new CompletableFuture<Void>();
    var target = backups.resolve(UNFINISHED).resolve(Backup.DATABASE);
    written = CompletableFuture.runAsync(() -> step(open -> open.copyTo(target, () -> fixed.complete(null))),
        work -> new Thread(work, "torc-backup-copy").start());
    await(CompletableFuture.anyOf(fixed, written));
    stage = next;
  }

  /**
   * Returns whether the hold has lasted until now. If not, the copies of this attempt may not fit together.
   *
   * @param id that of the hold
   * @throws EngineException if the database cannot be copied
   */
  public synchronized boolean take(String id) {
    if (!id.equals(heldId)) {
      return false;
    }
    if (stage == Stage.HELD) {
      fix(Stage.FIXED_BEFORE_OTHERS);
      return stage == Stage.FIXED_BEFORE_OTHERS && database.holdsVotes();
    }
    if (stage == Stage.FIXED) {
      endHold();
    }
    return stage == Stage.TAKEN;
  }

  private void endHold() {
    stage = database.holdsVotes() ? Stage.TAKEN : Stage.IDLE;
    database.holdVotes(0);
  }

  private void release() {
    database.holdVotes(0);
    database.keepAll(0);
  }

  private void await(CompletableFuture<?> copying) {
    try {
      copying.join();
    } catch (CompletionException failed) {
      release();
      throw new EngineException(failed.getCause().getMessage(), failed.getCause());
    }
  }

  /** @param id the same word for all nodes, and another one for each backup */
  public Path finish(String name, String id, byte[] policies) {
    return finish(name, name, id, policies);
  }

  public synchronized Path finish(String directory, String name, String id, byte[] policies) {
    if (isPreparedForOther(directory) || (!heldId.isEmpty() && !id.equals(heldId))) {
      throw new EngineException("there is no copy for the backup " + name + ", because another backup is being made");
    }
    if (stage == Stage.FIXED_BEFORE_OTHERS) {
      endHold();
    }
    release();
    requireNone(directory);
    if (stage != Stage.TAKEN) {
      throw new EngineException("there is no copy for the backup " + name + "; KV.BACKUP FINISH is allowed only after"
          + " HOLD and TAKE have succeeded, and if the hold has not ended early");
    }
    await(written);
    step(open -> {
      var copy = backups.resolve(UNFINISHED);
      SyncedFile.write(copy.resolve(Backup.POLICIES), policies);
      new Backup(copy, NodeIdentity.inDirectory(data).id(), database.now().wallMillis(), name, id).seal();
      Files.move(copy, backups.resolve(directory), StandardCopyOption.ATOMIC_MOVE);
      stage = Stage.IDLE;
      preparedName = "";
      SyncedFile.sync(backups);
    });
    LOG.info("this node's copy of the backup {} is complete, in {}", name, backups.resolve(directory));
    return backups.resolve(directory);
  }

  /** The slots in which the database has all that this node has acknowledged. */
  public SlotSet wholeSlots() {
    return SlotSet.where(slot -> !database.book().wholeness(slot).hasForgotten());
  }

  /** Of a copy. */
  public Path directory(String name) {
    return backups.resolve(name);
  }

  /** Deletes what an earlier process has left of uploads and snapshots. */
  public void discardTemporary() {
    Stream.ofNullable(backups.toFile().list()).flatMap(Stream::of)
        .filter(name -> name.equals(UPLOAD) || name.startsWith(SNAPSHOT)).forEach(name -> discard(name, false));
  }

  /** @param isUnfinished whether its backup has ended between {@link #prepare} and {@link #finish} */
  public synchronized void discard(String directory, boolean isUnfinished) {
    try {
      if (isUnfinished) {
        release();
        discard();
      }
      DirectoryTree.delete(backups.resolve(directory));
    } catch (IOException | EngineException failed) {
      LOG.warn("the copy in {} cannot be deleted: {}", backups, failed.toString());
    }
  }

  /** Ends the last attempt, and deletes its copy. */
  private void discard() {
    stage = Stage.IDLE;
    database.holdVotes(0);
    written.exceptionally(failed -> null).join();
    step(open -> DirectoryTree.delete(backups.resolve(UNFINISHED)));
  }

  private void requireNone(String name) {
    if (Files.exists(backups.resolve(name))) {
      throw new EngineException(backups.resolve(name) + " exists already; delete it, or choose another name");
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
