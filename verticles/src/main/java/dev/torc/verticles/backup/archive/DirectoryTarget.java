package dev.torc.verticles.backup.archive;

import dev.torc.engine.files.SyncedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A mounted directory. It must exist, so that a missing mount is noticed. No link below it is followed. A link is
 * listed only in place of a manifest. Its read then fails, so no sweep deletes the pieces of that backup.
 */
record DirectoryTarget(Path root) implements BackupTarget {
  /** A twentieth of the disk stays free, up to this size. A node may have its data there. */
  private static final long MOST_RESERVE_BYTES = 4L << 30;
  /** Smaller objects may use the reserve, so that backups can be deleted. */
  private static final int SMALL_BYTES = 1 << 10;

  private interface FileStep<T> {
    T run() throws IOException;
  }

  private <T> T perform(FileStep<T> step) {
    if (!Files.isDirectory(root)) {
      throw new BackupException(root + " is no directory; mount it on each node");
    }
    try {
      return step.run();
    } catch (IOException | UncheckedIOException | DirectoryIteratorException failed) {
      throw new BackupException(root + " cannot be used: " + failed, failed);
    }
  }

  private Path resolve(String name) {
    var path = root.resolve(name);
    for (var part = path; !part.equals(root); part = part.getParent()) {
      if (Files.isSymbolicLink(part)) {
        throw new BackupException(part + " is a symbolic link. Backups follow no link below their target; remove it");
      }
    }
    return path;
  }

  @Override
  public void list(String folder, Consumer<Listed> visitor) {
    perform(() -> visit(resolve(folder), visitor));
  }

  /** Returns whether the path exists. */
  private boolean visit(Path path, Consumer<Listed> visitor) throws IOException {
    try {
      var attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      var name = root.relativize(path).toString();
      if (attributes.isRegularFile() || attributes.isSymbolicLink() && BackupArchive.isManifest(name)) {
        visitor.accept(new Listed(name, attributes.size(), attributes.lastModifiedTime().toMillis()));
      }
      if (attributes.isDirectory()) {
        try (var children = Files.newDirectoryStream(path)) {
          for (var child : children) {
            visit(child, visitor);
          }
        }
      }
      return true;
    } catch (NoSuchFileException absentOrJustDeleted) {
      return false;
    }
  }

  @Override
  public List<String> folders(String folder) {
    return perform(() -> {
      try (var children = Files.list(Files.createDirectories(resolve(folder)))) {
        return children.filter(it -> Files.isDirectory(it, LinkOption.NOFOLLOW_LINKS))
            .map(it -> it.getFileName().toString()).toList();
      }
    });
  }

  @Override
  public Optional<byte[]> read(String name) {
    return perform(() -> SyncedFile.exists(resolve(name))
        ? Optional.of(Files.readAllBytes(resolve(name)))
        : Optional.empty());
  }

  /** Each writer has its own draft. Only the owner can read it. */
  @Override
  public void write(String name, byte[] content) {
    perform(() -> {
      var disk = Files.getFileStore(root);
      long reserveBytes = Math.min(MOST_RESERVE_BYTES, disk.getTotalSpace() / 20);
      if (content.length > SMALL_BYTES && disk.getUsableSpace() - content.length < reserveBytes) {
        throw new BackupException(root + " is full: " + disk.getUsableSpace() + " bytes are free, and " + reserveBytes
            + " must stay. Add space, or delete backups");
      }
      var draft = Files.createTempFile(Files.createDirectories(resolve(name).getParent()), "torc-",
          BackupArchive.DRAFT);
      try {
        SyncedFile.sync(Files.write(draft, content));
        Files.move(draft, resolve(name), StandardCopyOption.ATOMIC_MOVE);
        for (var folder = draft.getParent(); folder.startsWith(root); folder = folder.getParent()) {
          SyncedFile.sync(folder);
        }
        return name;
      } finally {
        Files.deleteIfExists(draft);
      }
    });
  }

  @Override
  public void delete(String name) {
    perform(() -> Files.deleteIfExists(resolve(name)));
  }

  @Override
  public void deleteIfEmpty(String folder) {
    perform(() -> resolve(folder).toFile().delete());
  }
}
