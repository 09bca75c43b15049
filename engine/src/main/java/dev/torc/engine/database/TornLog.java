package dev.torc.engine.database;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a log that has readable writes behind a torn part. RocksDB drops them, because the tables are only consistent
 * with a prefix of the log. Such writes were not synced, unless the disk has damaged the log in its last second. So
 * their votes are copied into the database, and the log stays as {@code rocksdb.log-} and the time.
 */
final class TornLog {
  private static final Logger LOG = LoggerFactory.getLogger(TornLog.class);

  /** The copy has this name until its votes are in the database. */
  private static final String UNREAD = Tables.DIRECTORY + ".log";

  private TornLog() {}

  /** Called before the log is cut. If an interrupted start has made a copy, that one has more. */
  static void keep(DatabaseFiles files, Path directory) throws IOException {
    if (SyncedFile.exists(directory.resolve(UNREAD))) {
      return;
    }
    var draft = directory.resolve(UNREAD + ".tmp");
    DirectoryTree.delete(draft);
    Files.createDirectories(draft);
    for (var file : Stream.concat(files.logs().stream(), files.options().stream()).toList()) {
      SyncedFile.sync(Files.copy(file, draft.resolve(file.getFileName())));
    }
    SyncedFile.sync(draft);
    Files.move(draft, directory.resolve(UNREAD));
    SyncedFile.sync(directory);
  }

  /** Called at each opening, before the database serves. */
  static void copyVotes(Tables into, EngineConfig config, String suffix) throws IOException, RocksDBException {
    var directory = config.directory();
    if (!SyncedFile.exists(directory.resolve(UNREAD))) {
      return;
    }
    boolean isRead;
    try (var log = new AsideDatabase(new SetAside(UNREAD, SetAside.UNCERTAIN), config)) {
      var tables = log.tables(AsideDatabase.View.REBUILT, Table.LEDGER);
      isRead = tables.isPresent() && SalvagedVotes.copy(tables.get(), into);
    }
    var kept = SetAside.named("log-" + suffix, SetAside.UNCERTAIN, directory).in(directory);
    Files.move(directory.resolve(UNREAD), kept);
    SyncedFile.sync(directory);
    LOG.warn("the write-ahead log had writes behind its torn part. {} of their votes on ordered commands are kept."
        + " The node does not use its copy in {} any more", isRead ? "All" : "Not all", kept);
  }
}
