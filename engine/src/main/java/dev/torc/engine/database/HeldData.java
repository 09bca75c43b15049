package dev.torc.engine.database;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;

/** Whether a database that is not open holds a write of a client. It is only read. */
public final class HeldData {
  private static final List<Table> OF_CLIENTS = List.of(Table.RECORDS, Table.JOURNAL, Table.HINTS, Table.LEDGER);

  private HeldData() {}

  /** A database that cannot be read holds one, unless its creation was interrupted. */
  public static boolean isIn(Path directory) throws IOException {
    var place = directory.resolve(Tables.DIRECTORY);
    if (!new DatabaseFiles(place).holdData()) {
      return false;
    }
    NativeLibrary.load(directory);
    try (var tables = Tables.openForReading(place, EngineConfig.of(directory, 0))) {
      for (var table : OF_CLIENTS.stream().filter(tables::has).toList()) {
        try (var entries = tables.iterate(table)) {
          entries.seekToFirst();
          if (entries.isValid()) {
            return true;
          }
        }
      }
      return false;
    } catch (RocksDBException unreadable) {
      return true;
    }
  }
}
