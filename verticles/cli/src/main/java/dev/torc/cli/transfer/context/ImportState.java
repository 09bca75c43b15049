package dev.torc.cli.transfer.context;

import dev.torc.cli.local.Patience;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryInUseException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.SyncedFile;
import dev.torc.verticles.backup.BackupDownload;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.TransferException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory from which an interrupted import continues. One process has it at a time, with all its threads. */
public final class ImportState implements AutoCloseable {
  /** Names the value that tells this import from all others. */
  public static final String ID = "id";
  /** The directory of an unpacked backup. */
  public static final String UNPACKED = "unpacked-backup";
  private static final String VALUES = "import.properties";
  private static final String PROBLEMS = "skipped.txt";
  private static final String FINISH = "finish";
  /** Only these files are ever deleted. */
  private static final Pattern OWN = Pattern
      .compile("import\\.properties.*|skipped\\.txt|finish|torc\\.lock|snapshot-\\d+\\.rdb|commands-\\d+-\\d+|"
          + UNPACKED);

  private final Path directory;
  private final DirectoryLock lock;
  private final Properties values = new Properties();

  private ImportState(Path directory, DirectoryLock lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /** @param takesOver whether a process that follows the source is asked to end */
  public static ImportState open(Path directory, boolean takesOver) {
    try {
      if (takesOver && !Files.exists(directory.resolve(VALUES))) {
        throw new ConfigException("--state", directory, "the directory of the import that follows the source");
      }
      if (!Files.exists(directory)) {
        Files.createDirectories(directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
      if (!files(directory).stream().allMatch(ImportState::isOwn)) {
        throw new ConfigException("--state", directory, "a new or empty directory, or that of an import");
      }
      var state = new ImportState(directory, lock(directory, takesOver));
      Files.deleteIfExists(directory.resolve(FINISH));
      if (Files.exists(directory.resolve(VALUES))) {
        state.values.load(new ByteArrayInputStream(Files.readAllBytes(directory.resolve(VALUES))));
      }
      return state;
    } catch (IOException | EngineException failed) {
      throw failure(directory, failed);
    }
  }

  private static DirectoryLock lock(Path directory, boolean takesOver) throws IOException {
    while (true) {
      try {
        return DirectoryLock.take(directory);
      } catch (DirectoryInUseException inUse) {
        if (!takesOver) {
          throw new TransferException("another import uses " + directory + ". Give this one its own --state", inUse);
        }
        Files.write(directory.resolve(FINISH), new byte[0]);
        new Patience().rest(20);
      }
    }
  }

  private static boolean isOwn(Path file) {
    return OWN.matcher(file.getFileName().toString()).matches();
  }

  public static List<Path> files(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.toList();
    }
  }

  public static TransferException failure(Path directory, Exception failed) {
    return new TransferException("the directory " + directory + " cannot be used: " + failed, failed);
  }

  /** The name of a value of one shard. */
  public static String ofShard(int number, String value) {
    return "shard." + number + "." + value;
  }

  /** The import cannot continue. */
  public TransferException lost(String why) {
    return new TransferException(why + ". To begin again, empty the cluster and remove " + directory);
  }

  public Path directory() {
    return directory;
  }

  /** Whether another process waits to finish the import. */
  public boolean isAskedToEnd() {
    return Files.exists(directory.resolve(FINISH));
  }

  /** Empty if there is none. */
  public synchronized String get(String name) {
    return values.getProperty(name, "");
  }

  public synchronized Set<String> names() {
    return values.stringPropertyNames();
  }

  /** It is on disk afterwards. */
  public synchronized void put(Map<String, String> more) {
    values.putAll(more);
    try {
      var out = new ByteArrayOutputStream();
      values.store(out, null);
      SyncedFile.write(directory.resolve(VALUES), out.toByteArray());
    } catch (IOException failed) {
      throw failure(directory, failed);
    }
  }

  public void put(String name, Object value) {
    put(Map.of(name, value.toString()));
  }

  /** Repeats what earlier runs have skipped, and keeps what this one skips. */
  public void keepProblemsOf(TransferReport report) {
    var file = directory.resolve(PROBLEMS);
    try (var lines = Files.exists(file) ? Files.lines(file) : Stream.<String>empty()) {
      lines.forEach(report::problem);
    } catch (IOException failed) {
      throw failure(directory, failed);
    }
    report.keepProblems(line -> {
      try {
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException failed) {
        throw failure(directory, failed);
      }
    });
  }

  /** The import is complete, or has written nothing. */
  public synchronized void discard() {
    values.clear();
  }

  @Override
  public synchronized void close() {
    try (lock) {
      if (values.isEmpty()) {
        Files.deleteIfExists(directory.resolve(VALUES));
        for (var file : files(directory).stream().filter(ImportState::isOwn).toList()) {
          if (file.endsWith(UNPACKED)) {
            deleteExceptDownload(file);
          } else {
            Files.deleteIfExists(file);
          }
        }
        if (files(directory).isEmpty() && !Files.isSameFile(directory, Path.of(""))) {
          Files.delete(directory);
        }
      }
    } catch (IOException failed) {
      throw failure(directory, failed);
    }
  }

  /** An interrupted download stays, so that the next import continues it. */
  public static void deleteExceptDownload(Path directory) {
    try {
      var files = Files.isDirectory(directory) ? files(directory) : List.<Path>of();
      for (var file : files.stream().anyMatch(BackupDownload::isIn) ? files : List.of(directory)) {
        if (!BackupDownload.isIn(file)) {
          DirectoryTree.delete(file);
        }
      }
    } catch (IOException failed) {
      throw failure(directory, failed);
    }
  }
}
