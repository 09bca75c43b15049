package dev.torc.engine.database;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.CurrentSlots;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.files.WriteAheadLog;
import dev.torc.engine.slot.SlotBook;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.HintOwners;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database that was set aside, open for reading only. It has up to three views, which are opened when they are first
 * needed. Any thread may use them, within the gate.
 */
public final class AsideDatabase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AsideDatabase.class);

  /** The directory of the files that the views need. */
  private static final String VIEWS = "torc.views";

  /** If this file exists, the database holds data that the node has neither read nor fetched. */
  private static final String INCOMPLETE = "torc.incomplete";

  /** Each view may have entries that the one before cannot read. */
  public enum View {
    /** The database with all its synced writes. A read gives the latest version of a key, or an error. */
    CERTAIN,

    /** All files that can be opened. A read may give a version that was overwritten, or deleted and reaped. */
    REBUILT,

    /** The same without the small files that have a damaged block. */
    VERIFIED
  }

  private final SetAside aside;
  private final DatabaseFiles files;
  private final EngineConfig config;
  private final Map<String, Optional<Tables>> views = new HashMap<>();
  private final SlotBook book = new SlotBook();
  private Optional<SlotSet> current = Optional.empty();
  private boolean isCurrentRead;
  private boolean isKnown;
  private boolean hasServed = true;
  private boolean hasLogBehind;
  private List<NodeId> owners;

  AsideDatabase(SetAside aside, EngineConfig config) {
    this.aside = aside;
    this.files = new DatabaseFiles(aside.in(config.directory()));
    this.config = config;
  }

  Path place() {
    return files.place();
  }

  /** The slots in which an older copy or a former disk still counts; empty if the database is neither. */
  public synchronized Optional<SlotSet> current() {
    if (!isCurrentRead) {
      isCurrentRead = true;
      try {
        current = CurrentSlots.of(place());
      } catch (IOException unreadable) {
        current = Optional.of(SlotSet.NONE);
      }
    }
    return current;
  }

  /** Empty if the view cannot be opened. */
  public synchronized Optional<Tables> tables(View view, Table table) {
    var name = view == View.VERIFIED ? view + "-" + table : view.name();
    return views.computeIfAbsent(name, first -> {
      var place = place().resolve(VIEWS).resolve(name);
      try {
        return view == View.CERTAIN
            ? openCertain(place)
            : Optional.of(withJournal(
                RebuiltManifest.open(files, place, Optional.of(table).filter(it -> view == View.VERIFIED), config)));
      } catch (IOException | RocksDBException cause) {
        LOG.error("{} cannot be read {}: {}", place(), view == View.CERTAIN ? "as a whole" : "file by file",
            EngineException.line(cause));
        return Optional.empty();
      }
    });
  }

  /** The state of its slots; empty if it is not certain. */
  public synchronized Optional<SlotBook> book() {
    return tables(View.CERTAIN, Table.META).filter(it -> isKnown).map(it -> book);
  }

  /** False if its first opening was interrupted. It has then acknowledged nothing. */
  public synchronized boolean hasServed() {
    return book().isEmpty() || hasServed;
  }

  /** Whether its log has readable writes behind a torn part that was not synced. */
  synchronized boolean hasLogBehind() {
    return hasLogBehind;
  }

  /** The owners of its hints. */
  public synchronized List<NodeId> owners() {
    if (owners == null) {
      var tables = tables(View.CERTAIN, Table.HINTS).or(() -> tables(View.REBUILT, Table.HINTS));
      owners = book().isPresent()
          ? tables.orElseThrow().hints().owners().stream().map(Owed::owner).toList()
          : tables.map(it -> List.copyOf(HintOwners.in(it))).orElse(List.of());
    }
    return owners;
  }

  /** The earliest possible begin of a hint that may be copied. */
  long oldestHintMillis() {
    var tables = tables(View.CERTAIN, Table.HINT_AGES);
    if (tables.isEmpty()) {
      return 0;
    }
    try (var ages = tables.get().iterate(Table.HINT_AGES)) {
      ages.seekToFirst();
      return ages.isValid() ? HintKey.age(ages.key()) : HintAnswer.Tally.NONE;
    } catch (RocksDBException unreadable) {
      return 0;
    }
  }

  /** Notes on disk that the directory holds data which the node has neither read nor fetched. */
  void markIncomplete() throws IOException {
    SyncedFile.write(place().resolve(INCOMPLETE), new byte[0]);
  }

  boolean isIncomplete() throws IOException { return SyncedFile.exists(place().resolve(INCOMPLETE)); }

  @Override
  public synchronized void close() {
    views.values().forEach(view -> view.ifPresent(Tables::close));
    views.clear();
    try {
      DirectoryTree.delete(place().resolve(VIEWS));
    } catch (IOException stays) {
      LOG.debug("the views of a database that was set aside cannot be deleted", stays);
    }
  }

  private Optional<Tables> openCertain(Path view) throws IOException, RocksDBException {
    if (aside.sequence() == SetAside.UNCERTAIN) {
      return Optional.empty();
    }
    var log = WriteAheadLog.inspect(files);
    var opened = openWithLog(files.current().isPresent() ? place() : withCurrent(view), log);
    try {
      long last = opened.sequence();
      // If nothing is known to be synced, a hole in the log may be anywhere.
      if (last < aside.sequence() || log.reliable(last) != last || aside.sequence() == 0 && log.last() > last) {
        throw Damage.of(LogRecovery.lacks(Math.max(1, aside.sequence() - log.reliable(last))));
      }
      // Without its journal, any record may be older than the one that was acknowledged.
      opened.journal().load();
      hasLogBehind = log.last() > last;
    } catch (RocksDBException uncertain) {
      opened.close();
      throw uncertain;
    }
    isKnown = loadState(opened);
    return Optional.of(opened);
  }

  /** Without its checks, RocksDB opens beside a bad table file, and fails only the reads that need it. */
  private Tables openWithLog(Path manifest, WriteAheadLog log) throws IOException, RocksDBException {
    boolean hasLogs = !files.logs().isEmpty();
    Consumer<DBOptions> paths = options -> options.setWalDir(place().toString())
        .setDbPaths(List.of(new DbPath(place(), 0)));
    try {
      return Tables.openForReading(manifest, config, hasLogs, paths);
    } catch (RocksDBException refused) {
      // It would pass damage in the log too.
      if (!log.isUnbroken() || !String.valueOf(refused.getMessage()).contains(".sst")) {
        throw refused;
      }
      return Tables.openForReading(manifest, config, hasLogs, paths.andThen(it -> it.setParanoidChecks(false)));
    }
  }

  /** If the database has only one manifest, the file that names it can be replaced. */
  private Path withCurrent(Path view) throws IOException, RocksDBException {
    var manifests = files.manifests();
    if (manifests.size() != 1) {
      throw Damage.of("it has " + manifests.size() + " manifests, and CURRENT names none of them");
    }
    var name = manifests.getFirst().getFileName();
    Files.copy(manifests.getFirst(), Files.createDirectories(view).resolve(name), StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(view.resolve(DatabaseFiles.CURRENT), name + "\n");
    return view;
  }

  private boolean loadState(Tables opened) {
    try {
      hasServed = opened.meta(MetaKey.ERA.bytes()) != null;
      book.load(opened, true);
      opened.hints().load(opened);
      return true;
    } catch (RocksDBException unreadable) {
      return false;
    }
  }

  private Tables withJournal(Tables rebuilt) {
    try {
      rebuilt.journal().load();
    } catch (RocksDBException damaged) {
      LOG.warn("the journal of {} can only be read in part: {}", place(), EngineException.line(damaged));
    }
    return rebuilt;
  }
}
