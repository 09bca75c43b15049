package dev.torc.verticles.backup;

import dev.torc.engine.files.DirectoryInUseException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.ChangeDownload;
import dev.torc.verticles.backup.changes.RestorePoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The copies of one backup in a private directory, which is deleted at the end. After a failure of the target or the
 * end of the process, the directory stays. The next download of that backup continues in it, and that of another backup
 * deletes it.
 */
public final class BackupDownload implements AutoCloseable {
  private static final Pattern NAME = Pattern.compile("backup-\\p{XDigit}{16}-\\d+");

  private final Path directory;
  private final DirectoryLock lock;
  private List<Path> copies = List.of();
  private Optional<ChangeDownload> changes = Optional.empty();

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
      if (failed instanceof BackupException it && it.kind() == BackupException.Kind.INTERRUPTION) {
        download.lock.close();
      } else {
        download.close();
      }
      throw failed;
    }
  }

  /** Downloads the changes from this backup to the moment. A failure closes this download. */
  public void addChanges(BackupArchive archive, RestorePoint point, Consumer<String> notes) throws IOException {
    try {
      changes = Optional.of(ChangeDownload.of(archive, point, directory.resolve("changes"), notes));
    } catch (IOException | RuntimeException failed) {
      if (failed instanceof BackupException it && it.kind() == BackupException.Kind.OUTAGE) {
        lock.close();
      } else {
        close();
      }
      throw failed;
    }
  }

  /** The scratch directory may be shared. So only a directory of this user counts, and only if no process uses it. */
  private static BackupDownload open(Path scratch, String prefix) throws IOException {
    var fresh = Files.createTempDirectory(scratch, prefix);
    var user = Files.getOwner(fresh);
    Files.delete(fresh);
    BackupDownload continued = null;
    try (var earlier = Files.newDirectoryStream(scratch, BackupDownload::isIn)) {
      for (var directory : earlier) {
        try {
          if (Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(user)) {
            var download = new BackupDownload(directory);
            if (continued == null && directory.getFileName().toString().startsWith(prefix)) {
              continued = download;
            } else {
              download.close();
            }
          }
        } catch (DirectoryInUseException | NoSuchFileException taken) {
          // Another process downloads there, or has just ended.
        }
      }
    }
    return continued == null ? new BackupDownload(Files.createTempDirectory(scratch, prefix)) : continued;
  }

  /** Whether a download has made this directory. */
  public static boolean isIn(Path directory) {
    return NAME.matcher(directory.getFileName().toString()).matches()
        && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        && Files.exists(directory.resolve(DirectoryLock.FILE));
  }

  /** A directory for each copy that is intact. */
  public List<Path> copies() {
    return copies;
  }

  public Optional<ChangeDownload> changes() {
    return changes;
  }

  @Override
  public void close() throws IOException {
    try {
      changes.ifPresent(ChangeDownload::close);
      changes = Optional.empty();
      DirectoryTree.delete(directory);
    } finally {
      lock.close();
    }
  }
}
