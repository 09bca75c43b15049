package dev.torc.engine.table;

import dev.torc.engine.files.SyncedFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
      var logs = db.getSortedWalFiles();
      onFixed.run();
      Files.createDirectories(target);
      for (var file : live.files) {
        var name = nameOf(file);
        if (name.startsWith("MANIFEST")) {
          copy(source.resolve(name), live.manifestFileSize, target.resolve(name));
          SyncedFile.write(target.resolve(CURRENT), (name + "\n").getBytes(StandardCharsets.US_ASCII));
        } else if (name.startsWith("OPTIONS")) {
          copy(source.resolve(name), Files.size(source.resolve(name)), target.resolve(name));
        } else if (!name.equals(CURRENT)) {
          Files.createLink(target.resolve(name), source.resolve(name));
        }
      }
      for (var log : logs) {
        var name = nameOf(log.pathName());
        copy(source.resolve(name), log.sizeFileBytes(), target.resolve(name));
      }
      SyncedFile.sync(target);
    } finally {
      db.enableFileDeletions();
    }
  }

  private static String nameOf(String file) {
    return Path.of(file).getFileName().toString();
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
