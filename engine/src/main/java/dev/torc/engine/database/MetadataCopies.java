package dev.torc.engine.database;

import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.MetadataBackup;
import dev.torc.engine.files.NativeLibrary;
import dev.torc.engine.table.MetaKey;
import dev.torc.engine.table.Table;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces a lost copy of the node's metadata by the other one: that in the database, or the file beside it. */
public final class MetadataCopies {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataCopies.class);

  /** Each member has saved this. Without its checksum, the directory may be one of format 4. */
  private static final String OF_EACH_MEMBER = "members";

  private MetadataCopies() {}

  /** The directory may be open. Empty if there is no such value, or if both copies are lost. */
  public static Optional<byte[]> read(Path directory, String name) throws IOException {
    var files = new MetadataBackup(directory);
    var place = new DatabaseFiles(directory.resolve(Tables.DIRECTORY));
    // Format 4 writes no checksums, so nothing shows there that a copy is missing. An opening restores all copies, and
    // an open database deletes its logs at any time.
    boolean isLost = files.isDamaged(name) || files.read(name).isEmpty() && !DirectoryLock.isHeld(directory)
        && place.holdData() && !files.hasChecksum(OF_EACH_MEMBER);
    if (!isLost) {
      return files.read(name);
    }
    NativeLibrary.load(directory);
    try (var tables = Tables.openForReading(place.place(), EngineConfig.of(directory, 0))) {
      return Optional.ofNullable(tables.meta(MetaKey.blob(name)));
    } catch (RocksDBException lost) {
      LOG.warn("the metadata {} has no intact file, and its copy in the database cannot be read: {}", name,
          EngineException.line(lost));
      return Optional.empty();
    }
  }

  /** Called at each opening. The value in the database is written first, so it is never the older one. */
  static void repair(Tables tables, Path directory) throws IOException, RocksDBException {
    var files = new MetadataBackup(directory);
    for (var name : files.names()) {
      var value = files.read(name);
      if (value.isPresent() && tables.meta(MetaKey.blob(name)) == null) {
        try (var batch = new WriteBatch()) {
          tables.put(batch, Table.META, MetaKey.blob(name), value.get());
          tables.writeSynced(batch);
        }
      }
    }
    var prefix = MetaKey.blob("");
    try (var all = tables.iterate(Table.META)) {
      for (all.seek(prefix); all.isValid() && MetaKey.startsWith(all.key(), prefix); all.next()) {
        var name = new String(all.key(), StandardCharsets.UTF_8).substring(prefix.length);
        if (!files.hasChecksum(name) || !Arrays.equals(all.value(), files.read(name).orElse(null))) {
          files.write(name, all.value());
        }
      }
    }
  }
}
