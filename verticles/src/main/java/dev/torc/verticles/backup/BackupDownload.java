package dev.torc.verticles.backup;

import dev.torc.engine.files.DirectoryInUseException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The copies of one backup in a private directory, which is deleted at the end. After an outage of the target or the
 * end of the process, the directory stays. The next download of that backup continues in it.
 */
public final class BackupDownload implements AutoCloseable {
  private final Path directory;
  private final DirectoryLock lock;
  private List<Path> copies = List.of();

  private BackupDownload(Path directory) {
    this.directory = directory;
    this.lock = DirectoryLock.take(directory);
  }

  /** @param scratch gets the directory */
  public static BackupDownload of(BackupArchive archive, BackupManifest manifest, Path scratch,
      Consumer<String> warnings) throws IOException {
    var download = open(Files.createDirectories(scratch),
        "backup-" + BackupArchive.hash(manifest.id().getBytes(StandardCharsets.UTF_8)).substring(0, 16) + "-");
    try {
      download.copies = archive.download(manifest, download.directory, warnings);
      return download;
    } catch (IOException | RuntimeException failed) {
      if (failed instanceof BackupException outage && outage.isTransient()) {
        download.lock.close();
      } else {
        download.close();
      }
      throw failed;
    }
  }

  /** The scratch directory may be shared. So only a directory of this user counts, and only if no process uses it. */
  private static BackupDownload open(Path scratch, String prefix) throws IOException {
    var fresh = Files.createTempDirectory(scratch, prefix);
    var user = Files.getOwner(fresh);
    Files.delete(fresh);
    try (var earlier = Files.newDirectoryStream(scratch, prefix + "*")) {
      for (var directory : earlier) {
        try {
          if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
              && Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)) {
            return new BackupDownload(directory);
          }
        } catch (DirectoryInUseException taken) {
          // Another process downloads the same backup.
        }
      }
    }
    return new BackupDownload(Files.createTempDirectory(scratch, prefix));
  }

  /** A directory for each copy that is intact. */
  public List<Path> copies() {
    return copies;
  }

  @Override
  public void close() throws IOException {
    try {
      DirectoryTree.delete(directory);
    } finally {
      lock.close();
    }
  }
}
