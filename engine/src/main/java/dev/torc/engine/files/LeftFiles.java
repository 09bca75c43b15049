package dev.torc.engine.files;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * The files of a node that has left its cluster. They stay in the data directory, in a directory of their own, because
 * the data directory itself is often a mount point.
 */
public final class LeftFiles {
  private static final String PREFIX = "removed.";
  private static final String UNFINISHED = ".part";
  private static final String OWN = "torc.";
  private static final String DATABASE = "rocksdb";
  /** The operator's files, and the lock of the directory. */
  private static final List<String> STAYING = List.of("torc.conf", "torc.lock", "torc.log", "torc.pid");

  private LeftFiles() {}

  /** The lock of the directory must be held. Returns the new place of the files. */
  public static Path setAside(Path directory, String suffix) throws IOException {
    goOn(directory);
    return complete(directory, Files.createDirectories(directory.resolve(PREFIX + suffix + UNFINISHED)));
  }

  /**
   * Completes an interrupted {@link #setAside}, before the directory gets another identity or database. If no file was
   * moved yet, the node is still what it was.
   */
  public static void goOn(Path directory) {
    try (var begun = Files.newDirectoryStream(directory, PREFIX + "*" + UNFINISHED)) {
      for (var draft : begun) {
        if (!draft.toFile().delete()) {
          complete(directory, draft);
        }
      }
    } catch (NoSuchFileException absent) {
      // A new node.
    } catch (IOException | DirectoryIteratorException cause) {
      throw new EngineException("the files of a removed node in " + directory + " cannot be moved: " + cause, cause);
    }
  }

  private static Path complete(Path directory, Path draft) throws IOException {
    try (var files = Files.list(directory)) {
      // The identity goes first. Without it, the next start does not continue as the former member.
      for (var file : files.filter(LeftFiles::isOwn).sorted((a, b) -> order(a) - order(b)).toList()) {
        Files.move(file, draft.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        SyncedFile.sync(draft);
        SyncedFile.sync(directory);
      }
    }
    var name = draft.getFileName().toString().replace(UNFINISHED, "");
    var aside = directory.resolve(name);
    for (int number = 2; SyncedFile.exists(aside); number++) {
      aside = directory.resolve(name + "-" + number);
    }
    Files.move(draft, aside);
    SyncedFile.sync(directory);
    return aside;
  }

  private static int order(Path file) {
    return file.getFileName().toString().equals("torc.node") ? 0 : 1;
  }

  private static boolean isOwn(Path file) {
    var name = file.getFileName().toString();
    return (name.startsWith(OWN) || name.startsWith(DATABASE)) && !STAYING.contains(name);
  }

  /** Such a directory of files; empty if there is none. */
  public static Optional<Path> in(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try (var files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith(PREFIX)).max(Path::compareTo);
    } catch (IOException cause) {
      throw new EngineException("data directory " + directory + " cannot be read: " + cause, cause);
    }
  }
}
