package dev.torc.engine.files;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Detects a database that was copied over another one. RocksDB would apply the logs of the one to the tables of the
 * other, and delete the files that it does not know. Each manifest and each table file has the random id of its
 * database. The Java interface of RocksDB does not return it, so it is searched for in the bytes.
 */
public final class DatabaseIds {
  private static final String ID = "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})";
  /** The id is the first entry of a manifest, after its length. */
  private static final Pattern IN_MANIFEST = Pattern.compile("\\$" + ID);
  private static final int MANIFEST_BYTES = 128;
  /** The property rocksdb.creating.db.identity, near the end of the file. */
  private static final Pattern IN_TABLE = Pattern.compile("(?s).*db\\.identity" + ID);
  private static final int TABLE_BYTES = 4 << 10;
  /** Only logs with later numbers than the copy's are applied, so the files with the latest numbers matter. */
  private static final int LATEST_TABLES = 32;
  /** Two random ids differ in about 28 digits. A damaged one differs in few. */
  private static final int FEWEST_DIFFERENCES = 16;

  private record Found(Path file, String id) {
    private boolean isOfAnotherDatabaseThan(Found other) {
      return IntStream.range(0, id.length()).filter(i -> id.charAt(i) != other.id.charAt(i))
          .count() >= FEWEST_DIFFERENCES;
    }
  }

  private DatabaseIds() {}

  /**
   * Changes no file. Files that cannot be read are left to the repair of the database.
   *
   * @throws EngineException if the directory has files of two databases
   */
  public static void requireOne(Path database) {
    var files = files(database);
    var found = Stream.concat(
        files.stream().filter(file -> file.getFileName().toString().startsWith("MANIFEST-"))
            .map(file -> find(file, IN_MANIFEST, false, MANIFEST_BYTES)),
        files.stream().filter(file -> file.getFileName().toString().endsWith(".sst")).limit(LATEST_TABLES)
            .map(file -> find(file, IN_TABLE, true, TABLE_BYTES)))
        .flatMap(Optional::stream).toList();
    found.stream().filter(it -> it.isOfAnotherDatabaseThan(found.getFirst())).findFirst().ifPresent(other -> {
      throw new EngineException(database + " holds files of two databases, such as "
          + found.getFirst().file.getFileName() + " and " + other.file.getFileName() + ". One data directory was copied"
          + " over another. Empty " + database.getParent() + ", and copy it again");
    });
  }

  /** The latest first. A number has at least six digits. */
  private static List<Path> files(Path database) {
    try (var files = Files.list(database)) {
      return files.sorted(Comparator.comparingInt((Path file) -> file.toString().length())
          .thenComparing(Comparator.naturalOrder()).reversed()).toList();
    } catch (IOException | UncheckedIOException missing) {
      return List.of();
    }
  }

  private static Optional<Found> find(Path file, Pattern id, boolean atEnd, int length) {
    try (var channel = FileChannel.open(file)) {
      var bytes = ByteBuffer.allocate(length);
      channel.read(bytes, atEnd ? Math.max(0, channel.size() - length) : 0);
      var found = id.matcher(new String(bytes.array(), StandardCharsets.ISO_8859_1));
      return (atEnd ? found.lookingAt() : found.find())
          ? Optional.of(new Found(file, found.group(1)))
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
