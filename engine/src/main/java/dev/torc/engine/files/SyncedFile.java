package dev.torc.engine.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * A small file that is replaced as a whole. After a crash it holds either its old content or its new one. When {@code
 * write} has returned, it holds the new one.
 */
public final class SyncedFile {
  private SyncedFile() {}

  /**
   * Whether the file exists. {@link Files#exists} also returns false if the disk cannot be read.
   *
   * @throws IOException if the disk cannot be read
   */
  public static boolean exists(Path file) throws IOException {
    try {
      Files.readAttributes(file, BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException absent) {
      return false;
    }
  }

  /** The content of a file whose loss the caller can bear; empty if it is missing or cannot be read. */
  public static Optional<byte[]> readable(Path file) {
    try {
      return Optional.of(Files.readAllBytes(file));
    } catch (IOException lost) {
      return Optional.empty();
    }
  }

  /** The removal is on disk when this returns. */
  public static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      sync(file.getParent());
    }
  }

  /** Syncs what other code wrote to the file. */
  public static void sync(Path file) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  public static void write(Path file, byte[] content) throws IOException {
    replace(file, content);
  }

  /** Only the owner can read the file, at any moment. */
  public static void writePrivate(Path file, byte[] content) throws IOException {
    Files.deleteIfExists(draft(file));
    replace(file, content, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  private static Path draft(Path file) {
    return file.resolveSibling(file.getFileName() + ".tmp");
  }

  private static void replace(Path file, byte[] content, FileAttribute<?>... attributes) throws IOException {
    var draft = draft(file);
    try (var channel = FileChannel.open(draft,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
        attributes)) {
      var bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    sync(file.getParent());
  }
}
