package dev.torc.engine.database;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * A part of a file that RocksDB could not read because of an I/O error. RocksDB states the place only in the text of
 * its error. Errors of writes have no such text.
 *
 * @param text what was read, and the error
 * @param bytes 0 if the file was missing
 */
record Unread(String text, Path file, long offset, long bytes) {
  private static final Pattern WORDS = Pattern.compile("While pread offset (\\d{1,18}) len (\\d{1,18}): (.+): ");
  private static final Pattern MISSING = Pattern.compile("[Ww]hile [^:]+: (.+\\.(?:sst|blob)): No such file");
  private static final int PIECE_BYTES = 64 << 10;

  static Optional<Unread> of(String what, Exception cause) {
    boolean isRefused = cause instanceof RocksDBException refused && refused.getStatus() != null
        && refused.getStatus().getCode() == Status.Code.IOError;
    var line = isRefused ? EngineException.line(cause) : "";
    var text = what + " is damaged on the disk: " + line;
    var part = WORDS.matcher(line);
    if (part.find()) {
      return Optional
          .of(new Unread(text, Path.of(part.group(3)), Long.parseLong(part.group(1)), Long.parseLong(part.group(2))));
    }
    return MISSING.matcher(line).results().findFirst().map(file -> new Unread(text, Path.of(file.group(1)), 0, 0));
  }

  /**
   * Whether the disk returns this part now. True if the file was deleted after the error, because RocksDB does not need
   * it any more.
   */
  boolean isReadable() {
    try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
      var piece = ByteBuffer.allocate(PIECE_BYTES);
      int read = 0;
      for (long at = offset; at < offset + bytes && read >= 0; at += read) {
        read = channel.read(piece.clear().limit((int) Math.min(PIECE_BYTES, offset + bytes - at)), at);
      }
      return true;
    } catch (NoSuchFileException gone) {
      return bytes > 0;
    } catch (IOException unreadable) {
      return false;
    }
  }
}
