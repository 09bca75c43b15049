package dev.torc.engine.database;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.BootMark;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.LogFile;
import dev.torc.engine.files.LogReach;
import dev.torc.engine.files.WriteAheadLog;
import dev.torc.engine.files.WrittenMark;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the database after a process has ended. It first inspects the manifest and the write-ahead log without changing
 * them, because RocksDB deletes what it cannot use. There are three cases:
 *
 * <ul>
 * <li>The log holds all acknowledged writes. Nothing is lost.
 * <li>The log may lack writes that were not synced. The cause is a power cut, or a volume that lost the file system's
 * cache. Its end may be cut, zeroed or torn. The last writes are lost, but no promise.
 * <li>The log or the manifest lacks something that was synced. That is damage, and the database is not opened.
 * </ul>
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final EngineConfig config;
  private final DatabaseFiles files;
  private final BootMark boot;
  private final WrittenMark written;

  LogRecovery(EngineConfig config, BootMark boot, WrittenMark written) {
    this.config = config;
    this.files = new DatabaseFiles(config.directory().resolve(Tables.DIRECTORY));
    this.boot = boot;
    this.written = written;
  }

  /** If writes may be lost, the {@link BootMark} is removed first. So each later opening begins a new era. */
  Tables open() throws IOException, RocksDBException {
    if (files.current().isEmpty() || !files.have(written.manifest())) {
      throw Damage.of("its manifest or the file CURRENT is missing or incomplete");
    }
    if (!boot.isOfThisBoot()) {
      files.cutTornManifest(written.manifest(), boot.isOfAnotherBoot());
    }
    var least = boot.least(written);
    var log = WriteAheadLog.inspect(files);
    // A killed process may leave one incomplete entry.
    boolean isWhole = log.isUnbroken() && (!log.isCutShort() || boot.isOfThisBoot());
    if (isWhole && log.last() >= least.written()) {
      try {
        return Tables.openWithWholeLog(files.place(), config);
      } catch (RocksDBException refused) {
        if (!Damage.isOne(refused)) {
          throw refused;
        }
        isWhole = false;
      }
    }
    return openAfterInspection(log, least, isWhole);
  }

  private Tables openAfterInspection(WriteAheadLog log, LogReach.Least least, boolean isWhole)
      throws IOException, RocksDBException {
    long last;
    try (var readable = Tables.openForReading(files.place(), config)) {
      last = log.reliable(readable.sequence());
    }
    if (last < least.synced()) {
      throw Damage.of(lacks(least.synced() - last));
    }
    if (last < least.written()) {
      LOG.warn("the file system has lost the last {} writes, although the machine was not restarted. That happens if a"
          + " volume is detached. All slots are fetched from the other replicas", least.written() - last);
      boot.remove();
    } else if (!isWhole && !boot.isOfThisBoot()) {
      LOG.warn("the write-ahead log is not whole behind its last write that is known to be synced, as after a power"
          + " cut. All slots are fetched from the other replicas");
      boot.remove();
    }
    if (log.last() > last) {
      TornLog.keep(files, config.directory());
      cutAtHole(log, last);
    }
    return Tables.open(files.place(), config);
  }

  /** RocksDB may pass a hole without an error. */
  private static void cutAtHole(WriteAheadLog log, long last) throws IOException {
    var hole = log.hole().filter(it -> it.lastBefore() == last);
    if (hole.isPresent()) {
      LogFile.cut(hole.get().file(), hole.get().offset());
    }
  }

  static String lacks(long writes) {
    return "the write-ahead log is damaged on the disk: it lacks " + writes + " writes or more, which were synced";
  }
}
