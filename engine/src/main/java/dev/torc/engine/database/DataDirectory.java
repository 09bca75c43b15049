package dev.torc.engine.database;

import dev.torc.cluster.time.Moment;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.config.Forgotten;
import dev.torc.engine.files.BootMark;
import dev.torc.engine.files.ForgottenMark;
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
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current database in a node's data directory, and the last one that was set aside, if it is still read. One thread
 * at a time opens and closes them, while no other thread uses the tables.
 */
final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  private final EngineConfig config;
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

  /** The database that was set aside; null if it is not read any more. Called by any thread. */
  Salvage salvage() {
    return salvage;
  }

  /**
   * Opens the database, or creates an empty one. If the previous process stopped while it set a database aside, that is
   * completed first.
   *
   * @param known loss of data, in addition to what the directory shows
   */
  void open(Forgotten known) throws IOException, RocksDBException {
    SetAside.goOn(directory);
    Files.createDirectories(directory.resolve(Tables.DIRECTORY));
    var before = ForgottenMark.of(directory, Tables.DIRECTORY);
    var lost = openTables(known, before);
    tables.tell(boot.begin());
    var aside = SetAside.of(directory);
    var marked = ForgottenMark.isThere(directory) ? Forgotten.EVERYTHING : before;
    var forgotten = marked.compareTo(lost) > 0 ? marked : lost;
    try {
      tables.journal().load();
      tables.journal().empty();
      long after = incarnation == null ? 0 : incarnation.era();
      incarnation = Incarnation.begin(tables, boot, forgotten, attendance, after, aside.isPresent(),
          slots);
      tables.hints().load(tables);
      book.load(tables, aside.isPresent());
      ForgottenMark.remove(directory);
      noteWritten(tables);
    } catch (IOException | RocksDBException failed) {
      boot.giveUp();
      closeTables();
      throw failed;
    }
    if (aside.isPresent() && salvage == null) {
      salvage = new Salvage(aside.get(), directory);
    }
    slots.counts().replaceBy(incarnation.counts().orElse(null));
  }

  /** The loss of data that the log shows. */
  private Forgotten openTables(Forgotten known, Forgotten before) throws IOException, RocksDBException {
    var recovery = new LogRecovery(config, boot, written, time);
    if (known != Forgotten.NOTHING) {
      tables = Tables.open(directory.resolve(Tables.DIRECTORY), config);
      return known;
    }
    if (before != Forgotten.NOTHING || !boot.exists()) {
      tables = recovery.openWhatIsLeft();
      return Forgotten.NOTHING;
    }
    var opened = recovery.open();
    tables = opened.tables();
    return opened.lost();
  }

  /** Called once a second while the tables are open. */
  void noteWritten(Tables open) {
    try {
      written.note(open.reach());
    } catch (IOException full) {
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
   * Closes the database and sets it aside.
   *
   * @param isIntact whether it contains all acknowledged data, as far as it can be read
   */
  SetAside setAside(boolean isIntact, Healing healing) throws IOException {
    long sequence = isIntact && tables != null ? tables.sequence() : SetAside.UNCERTAIN;
    closeTables();
    written.remove();
    var aside = healing.place(isLogOnDisk() ? sequence : SetAside.UNCERTAIN);
    healing.damage().onSetAside();
    aside.take(directory);
    return aside;
  }

  /**
   * Called once a second. If true, nothing more can be read from the database that was set aside, and
   * {@link #endSalvage} follows.
   */
  boolean isSalvageOver() { return salvage != null && salvage.isOver(config, book); }

  void endSalvage() throws IOException {
    book.giveUpSalvage();
    salvage.close();
    salvage = null;
    SetAside.end(directory);
  }

  @Override
  public void close() {
    if (tables != null) {
      noteCleanStop();
    }
    closeTables();
    if (salvage != null) {
      salvage.close();
    }
  }

  private void noteCleanStop() {
    try {
      if (tables.meta(MetaKey.CLEAN.bytes()) != null) {
        noteWritten(tables);
        boot.onCleanStop();
      }
    } catch (IOException | RocksDBException unknown) {
      LOG.debug("the clean stop cannot be marked; the next start treats it as an unclean stop", unknown);
    }
  }

  private boolean isLogOnDisk() {
    try (var logs = Files.newDirectoryStream(directory.resolve(Tables.DIRECTORY), "*.log")) {
      for (var log : logs) {
        SyncedFile.sync(log);
      }
      return true;
    } catch (IOException | DirectoryIteratorException unknown) {
      return false;
    }
  }
}
