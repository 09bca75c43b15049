package dev.torc.engine.files;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ensures that one process at a time uses a data directory. The kernel releases the lock when the process ends for any
 * reason. It also releases the lock when the process closes any channel on the same file. So this class never opens a
 * file twice that is locked by this process.
 */
public final class DirectoryLock implements AutoCloseable {
  public static final String FILE = "torc.lock";
  /** The files that this process has locked, by the identity that the file system gives them. */
  private static final Set<Object> HELD = ConcurrentHashMap.newKeySet();

  private final FileChannel channel;
  private final Object identity;

  private DirectoryLock(FileChannel channel, Object identity) {
    this.channel = channel;
    this.identity = identity;
  }

  /**
   * Creates the directory if it is missing.
   *
   * @throws DirectoryInUseException if this process or another one holds the lock
   */
  public static DirectoryLock take(Path directory) {
    try {
      Files.createDirectories(directory);
      var file = directory.resolve(FILE);
      var identity = identity(file);
      if (!HELD.add(identity)) {
        throw new DirectoryInUseException(directory);
      }
      FileChannel channel = null;
      try {
        channel = lock(file);
      } finally {
        if (channel == null) {
          HELD.remove(identity);
        }
      }
      if (channel == null) {
        throw new DirectoryInUseException(directory);
      }
      return new DirectoryLock(channel, identity);
    } catch (IOException cause) {
      throw new EngineException("data directory " + directory + " cannot be used: " + cause, cause);
    }
  }

  @Override
  public void close() {
    if (!channel.isOpen()) {
      return;
    }
    try {
      channel.close();
    } catch (IOException cause) {
      throw new EngineException("the lock of the data directory cannot be released: " + cause.getMessage(), cause);
    } finally {
      HELD.remove(identity);
    }
  }

  /** Creates the file if it is missing. */
  private static Object identity(Path file) throws IOException {
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException there) {
      // The file exists already, as after every earlier start.
    }
    var key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return Objects.requireNonNullElse(key, file.toRealPath());
  }

  /** Null if another process holds the lock. */
  private static FileChannel lock(Path file) throws IOException {
    var channel = FileChannel.open(file, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      channel.close();
      return null;
    }
    return channel;
  }
}
