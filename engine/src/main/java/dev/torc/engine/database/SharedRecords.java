package dev.torc.engine.database;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.slot.Incarnation;
import dev.torc.engine.table.HintKey;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.RowRange;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a new database begin with the records of a former disk, without room for a copy. Table files never change, so
 * both databases share them as hard links. The new one keeps only the records of the slots in which the former disk
 * still counts, and their indexes. The salvage does the rest, as for an empty database.
 */
final class SharedRecords {
  private static final Logger LOG = LoggerFactory.getLogger(SharedRecords.class);
  private static final String DRAFT = Tables.DIRECTORY + ".draft";
  private static final byte[] NOTHING = {};

  private SharedRecords() {}

  /** Creates the database in one step. If the files cannot be shared, it stays empty, and the salvage copies them. */
  static void link(SetAside former, EngineConfig config) throws IOException {
    var draft = config.directory().resolve(DRAFT);
    DirectoryTree.delete(draft);
    try (var aside = new AsideDatabase(former, config)) {
      var slots = aside.current().orElse(SlotSet.NONE);
      if (slots.isEmpty() || aside.book().isEmpty()) {
        return;
      }
      long sequence = aside.tables(AsideDatabase.View.CERTAIN, Table.RECORDS).orElseThrow().sequence();
      linkFiles(new DatabaseFiles(aside.place()), Files.createDirectory(draft));
      try (var tables = Tables.open(draft, config)) {
        if (tables.sequence() != sequence) {
          throw Damage.of("its log ends at the write " + tables.sequence() + " instead of " + sequence);
        }
        limit(tables, slots);
      }
      Files.move(draft, config.directory().resolve(Tables.DIRECTORY), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException | RocksDBException cause) {
      LOG.warn("the files of {} cannot be shared, so its records are copied: {}", former.name(),
          EngineException.line(cause));
      DirectoryTree.delete(draft);
    }
    SyncedFile.sync(config.directory());
  }

  private static void linkFiles(DatabaseFiles files, Path draft) throws IOException {
    for (var file : Stream.concat(files.tables().stream(), files.blobs().stream()).toList()) {
      Files.createLink(draft.resolve(file.getFileName()), file);
    }
    for (var file : Stream.of(files.logs(), files.manifests(), List.of(files.place().resolve(DatabaseFiles.CURRENT)))
        .flatMap(List::stream).toList()) {
      SyncedFile.sync(Files.copy(file, draft.resolve(file.getFileName())));
    }
    SyncedFile.sync(draft);
  }

  private static void limit(Tables tables, SlotSet slots) throws RocksDBException {
    tables.journal().load();
    tables.journal().empty();
    var others = SlotSet.where(slot -> !slots.contains(slot)).ranges();
    try (var batch = new WriteBatch()) {
      for (var table : Stream.of(Table.values()).filter(tables::has).toList()) {
        for (var rows : dropped(table, others)) {
          tables.delete(batch, rows);
        }
      }
      if (tables.meta(MetaKey.SUMMARIZED.bytes()) != null) {
        tables.put(batch, Table.META, MetaKey.SUMMARIZED.bytes(), NOTHING);
      }
      tables.put(batch, Table.META, MetaKey.numbered(MetaKey.LEASE.bytes(), 0),
          Incarnation.number(Incarnation.greatestLease(tables)));
      tables.put(batch, Table.META, MetaKey.SHARED.bytes(), NOTHING);
      tables.writeSynced(batch);
    }
    tables.flush();
  }

  /** Stale entries of expiries do no harm. */
  private static List<RowRange> dropped(Table table, List<SlotRange> slots) {
    return switch (table) {
      case RECORDS, LEFTOVERS, ORDER, SUMMARIES, OUTLINES -> RowRange.ofSlots(table, NOTHING, slots);
      case OTHER_KEYS -> IntStream.range(1, Key.DATABASES)
          .mapToObj(database -> RowRange.ofSlots(table, new byte[] {(byte) database}, slots)).flatMap(List::stream)
          .toList();
      case META, ACCEPTORS, HINTS, HINT_AGES, LEDGER, CHANGES ->
        List.of(new RowRange(table, NOTHING, HintKey.behind(new NodeId(-1))));
      case EXPIRY, JOURNAL -> List.of();
    };
  }
}
