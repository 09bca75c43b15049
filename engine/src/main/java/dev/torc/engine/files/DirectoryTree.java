package dev.torc.engine.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** A directory with all that is below it. */
public final class DirectoryTree {
  private DirectoryTree() {}

  /** Creates the directory, or deletes its files. It may be a link or a mount point. */
  public static void empty(Path directory) throws IOException {
    try (var files = Files.list(Files.createDirectories(directory))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
    SyncedFile.sync(directory.toAbsolutePath().getParent());
  }

  /** Does nothing if the directory does not exist. */
  public static void delete(Path directory) throws IOException {
    if (!SyncedFile.exists(directory)) {
      return;
    }
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
