package dev.torc.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The files of a database that is open. RocksDB deletes its obsolete files in the background, also while it is idle.
 */
public final class OpenFiles {
  private OpenFiles() {}

  /** Copies what the death of the process would leave. */
  public static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (var files = Files.list(from)) {
      for (var file : files.toList()) {
        copyIfPresent(file, to.resolve(file.getFileName()));
      }
    }
  }

  private static void copyIfPresent(Path file, Path to) throws IOException {
    if (Files.isDirectory(file)) {
      copy(file, to);
      return;
    }
    try {
      Files.copy(file, to, StandardCopyOption.COPY_ATTRIBUTES);
    } catch (NoSuchFileException obsolete) {
      if (Files.exists(file)) {
        throw obsolete;
      }
    }
  }
}
