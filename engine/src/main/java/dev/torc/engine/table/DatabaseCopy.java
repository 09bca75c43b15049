package dev.torc.engine.table;

import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.SyncedFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Copies an open database, as a checkpoint of RocksDB does: it links the table files, and copies the manifest and the
 * logs. The content is fixed by the list of the files and their sizes, which needs no write. A checkpoint would first
 * flush all tables, and does not say when its content is fixed.
 */
final class DatabaseCopy {
  private static final String CURRENT = "CURRENT";

  private DatabaseCopy() {}

  static void make(RocksDB db, Path target, Runnable onFixed) throws RocksDBException, IOException {
    var source = Path.of(db.getName());
    db.disableFileDeletions();
    try {
      var live = db.getLiveFiles(false);
      var logs = sizesOfLogs(source);
      onFixed.run();
      Files.createDirectories(target);
      for (var file : live.files) {
        var name = Path.of(file).getFileName().toString();
        if (name.startsWith("MANIFEST")) {
          copy(source.resolve(name), live.manifestFileSize, target.resolve(name));
          SyncedFile.write(target.resolve(CURRENT), (name + "\n").getBytes(StandardCharsets.US_ASCII));
        } else if (name.startsWith("OPTIONS")) {
          copy(source.resolve(name), Files.size(source.resolve(name)), target.resolve(name));
        } else if (!name.equals(CURRENT)) {
          Files.createLink(target.resolve(name), source.resolve(name));
        }
      }
      for (var log : logs.entrySet()) {
        try {
          copy(log.getKey(), log.getValue(), target.resolve(log.getKey().getFileName()));
        } catch (NoSuchFileException obsolete) {
          // Its deletion had begun before deletions were disabled.
        }
      }
      SyncedFile.sync(target);
    } finally {
      db.enableFileDeletions();
    }
  }

  /** RocksDB's own list lacks an empty log, without which the copy does not open. */
  private static Map<Path, Long> sizesOfLogs(Path database) throws IOException {
    var sizes = new TreeMap<Path, Long>();
    for (var log : new DatabaseFiles(database).logs()) {
      try {
        sizes.put(log, Files.size(log));
      } catch (NoSuchFileException obsolete) {
        // Its deletion had begun before deletions were disabled.
      }
    }
    return sizes;
  }

  private static void copy(Path from, long bytes, Path to) throws IOException {
    try (var in = FileChannel.open(from);
        var out = FileChannel.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (out.position() < bytes) {
        if (in.transferTo(out.position(), bytes - out.position(), out) == 0) {
          throw new EOFException(from + " has fewer than " + bytes + " bytes");
        }
      }
      out.force(true);
    }
  }
}
