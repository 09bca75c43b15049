package dev.torc.engine.database;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.Forgotten;
import dev.torc.engine.files.BootMark;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.files.ForgottenMark;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.files.WrittenMark;
import dev.torc.engine.slot.Attendance;
import dev.torc.engine.slot.Incarnation;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.slot.SlotKnowledge;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current database in a node's data directory, and those that were set aside and are still read. One thread at a
 * time opens and closes them, while no other thread uses the tables.
 */
final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  /** With so many databases that are still read, the disk is bad, and the operator decides on the next one. */
  private static final int MAX_UNREAD = 3;

  private final EngineConfig config;
  private final DatabaseFiles files;
  private final Path directory;
  private final BootMark boot;
  private final Attendance attendance;
  private final WrittenMark written;
  private final Supplier<Moment> time;
  private final SlotKnowledge slots;
  private final SlotBook book = new SlotBook();
  private Tables tables;
  private Incarnation incarnation;
  private volatile Salvage salvage;

  DataDirectory(EngineConfig config, EngineHost host) {
    this.config = config;
    this.directory = config.directory();
    this.files = new DatabaseFiles(directory.resolve(Tables.DIRECTORY));
    NativeLibrary.load(directory);
    this.boot = new BootMark(directory, host.boot(), config.writeSync());
    this.attendance = new Attendance(host.time(), config.maxAbsenceMillis());
    this.written = new WrittenMark(directory);
    this.time = host.time();
    this.slots = new SlotKnowledge(host);
  }

  BootMark boot() {
    return boot;
  }

  Attendance attendance() {
    return attendance;
  }

  SlotKnowledge slots() {
    return slots;
  }

  SlotBook book() {
    return book;
  }

  /** Null while the database is closed. */
  Tables tables() {
    return tables;
  }

  Incarnation incarnation() {
    return incarnation;
  }

  /** The databases that were set aside; null if none is read any more. Called by any thread. */
  Salvage salvage() {
    return salvage;
  }

  /**
   * Opens the database, or creates an empty one. If the previous process stopped while it set a database aside, that is
   * completed first. A database that is damaged is set aside.
   *
   * @param known loss of data, in addition to what the directory shows
   */
  void open(Forgotten known) throws IOException, RocksDBException {
    SetAside.goOn(Files.createDirectories(directory), suffix());
    try {
      openPresent(known);
    } catch (RocksDBException cause) {
      if (!Damage.preventsOpening(cause) || !files.holdData() || SetAside.unread(directory).size() >= MAX_UNREAD) {
        throw cause;
      }
      requireRoom(cause);
      var aside = SetAside.ofPresent(suffix(), directory, boot);
      LOG.error(
          "the database cannot be opened: {}. It is set aside as {}. Its readable records are kept, and the rest is"
              + " fetched from the other replicas. Until then answers of this node do not count in read quorums",
          EngineException.line(cause), aside.in(directory));
      take(aside);
      openPresent(Forgotten.WRITES);
    }
  }

  private void requireRoom(RocksDBException damage) throws IOException {
    var space = new DiskSpace(directory);
    if (space.usedBytes(Tables.DIRECTORY) > space.usableBytes() - config.lowSpaceBytes()) {
      throw new IOException(EngineException.line(damage) + "; the repair needs free space for a second database",
          damage);
    }
    space.probe();
  }

  private void openPresent(Forgotten known) throws IOException, RocksDBException {
    tables = files.holdData() ? new LogRecovery(config, boot, written).open() : create();
    tables.tell(boot.begin());
    try {
      tables.journal().load();
      tables.journal().empty();
      MetadataCopies.repair(tables, directory);
      TornLog.copyVotes(tables, config, suffix());
      var unread = SetAside.unread(directory);
      salvage = salvage != null || unread.isEmpty() ? salvage : new Salvage(unread, config);
      long after = incarnation == null ? 0 : incarnation.era();
      incarnation = Incarnation.begin(tables, boot, forgotten(known), attendance, after, salvage != null, slots);
      tables.hints().load(tables);
      tables.changes().load();
      book.load(tables, salvage != null);
      ForgottenMark.remove(directory);
      SetAside.onVotesCopied(directory);
      note(tables, true);
    } catch (IOException | RocksDBException failed) {
      boot.giveUp();
      closeTables();
      throw failed;
    }
    if (book.awaiting() > 0) {
      salvage.begin();
    }
    slots.loadCounts(incarnation.counts().orElse(null));
  }

  /** Unless the node is new, the mark of its loss is on disk before the database has a file. */
  private Tables create() throws IOException, RocksDBException {
    if (boot.exists() || written.exists()) {
      LOG.error("the database in {} is gone; its records are fetched from the other replicas", directory);
      SetAside.breakChain(directory);
    }
    boolean isNew = !boot.exists() && !written.exists() && new MetadataBackup(directory).names().isEmpty();
    var unread = SetAside.unread(directory);
    if (!isNew && unread.isEmpty()) {
      ForgottenMark.write(directory, "the database was gone");
    }
    written.remove();
    boot.remove();
    DirectoryTree.empty(files.place());
    if (!unread.isEmpty()) {
      SharedRecords.link(unread.getFirst(), config);
    }
    return Tables.open(files.place(), config);
  }

  /**
   * What the database may lack. A new one first gets the votes of those that were set aside. Its loss is then what
   * remains if all their records can be read.
   */
  private Forgotten forgotten(Forgotten known) throws IOException, RocksDBException {
    boolean isNew = tables.meta(MetaKey.ERA.bytes()) == null;
    if (salvage == null && isNew && tables.meta(MetaKey.SHARED.bytes()) != null) {
      return Forgotten.EVERYTHING;
    }
    if (salvage == null || !isNew) {
      boolean lacksVotes = salvage != null && SetAside.isOfFormatFour(directory);
      return ForgottenMark.isThere(directory) || lacksVotes && !salvage.copyVotes(tables)
          ? Forgotten.EVERYTHING
          : lacksVotes ? Forgotten.WRITES : known;
    }
    // The notes of these databases are the mark.
    ForgottenMark.remove(directory);
    if (!salvage.copyVotes(tables)) {
      return Forgotten.EVERYTHING;
    }
    // Only the process that has closed a database knows that it has all its writes.
    return incarnation == null ? Forgotten.WRITES : known;
  }

  /** Called once a second while the tables are open. */
  void noteWritten(Tables open) {
    if (written.isBehind(open.reach())) {
      note(open, false);
    }
  }

  private void note(Tables open, boolean syncs) {
    try {
      written.note(open.reach(), open.manifest(), syncs);
    } catch (IOException | RocksDBException full) {
      LOG.debug("torc.written cannot be written", full);
    }
  }

  void closeTables() {
    if (tables != null) {
      tables.close();
      tables = null;
    }
  }

  /**
   * Closes the database, sets it aside, and opens an empty one.
   *
   * @param isIntact whether it contains all acknowledged data, as far as it can be read
   */
  SetAside replace(boolean isIntact, Damage damage) throws IOException, RocksDBException {
    long last = isIntact && tables != null ? tables.sequence() : SetAside.UNCERTAIN;
    if (tables != null) {
      noteWritten(tables);
    }
    closeTables();
    boolean hasAll = last != SetAside.UNCERTAIN && isLogOnDisk();
    var aside = hasAll ? SetAside.named(suffix(), last, directory) : SetAside.ofPresent(suffix(), directory, boot);
    damage.onSetAside();
    take(aside);
    open(hasAll ? Forgotten.NOTHING : Forgotten.WRITES);
    return aside;
  }

  private void take(SetAside aside) throws IOException {
    closeSalvage();
    aside.take(directory);
  }

  /** Called once a second. If true, nothing more is read from what was set aside, and {@link #endSalvage} follows. */
  boolean isSalvageOver() {
    return salvage != null && salvage.isOver(book);
  }

  void endSalvage() throws IOException {
    if (isSalvageOver()) {
      var ended = salvage;
      stopSalvage();
      ended.onEnded();
    }
  }

  /** Reads no more from what was set aside. The slots that still lack writes get them from the other replicas. */
  void stopSalvage() throws IOException {
    if (book.awaiting() == 0) {
      closeSalvage();
      book.onSalvageEnded();
      SetAside.end(directory);
    }
  }

  private void closeSalvage() {
    if (salvage != null) {
      salvage.close();
      salvage = null;
    }
  }

  private String suffix() {
    return SetAside.suffix(time.get().wallMillis());
  }

  @Override
  public void close() {
    if (tables != null) {
      noteCleanStop();
    }
    closeTables();
    closeSalvage();
  }

  private void noteCleanStop() {
    try {
      if (tables.meta(MetaKey.CLEAN.bytes()) != null) {
        note(tables, true);
        boot.onCleanStop();
      }
    } catch (IOException | RocksDBException unknown) {
      LOG.debug("the clean stop cannot be marked; the next start treats it as an unclean stop", unknown);
    }
  }

  private boolean isLogOnDisk() {
    try {
      for (var log : files.logs()) {
        SyncedFile.sync(log);
      }
      return true;
    } catch (IOException unknown) {
      return false;
    }
  }
}
