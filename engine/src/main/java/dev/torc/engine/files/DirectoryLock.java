package dev.torc.engine.files;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Ensures that one process at a time uses a data directory. The kernel releases the lock when the process ends for any
 * reason. It also releases the lock when the process closes any channel on the same file. So this class never opens a
 * file twice that is locked by this process.
 */
public final class DirectoryLock implements AutoCloseable {
  public static final String FILE = "torc.lock";
  /**
   * The files that this process has locked, by the identity that the file system gives them. A new file may get the
   * identity of a deleted one as soon as its channel closes. So the monitor of the class guards both.
   */
  private static final Set<Object> HELD = new HashSet<>();

  private final FileChannel channel;
  private final Object identity;

  private DirectoryLock(FileChannel channel, Object identity) {
    this.channel = channel;
    this.identity = identity;
  }

  /**
   * Creates the directory if it is missing, and makes it private to its user.
   *
   * @throws DirectoryInUseException if this process or another one holds the lock
   */
  public static synchronized DirectoryLock take(Path directory) {
    try {
      PrivateDirectory.make(directory);
      var file = directory.resolve(FILE);
      var identity = identity(file);
      var channel = HELD.contains(identity) ? null : lock(file);
      if (channel == null) {
        throw new DirectoryInUseException(directory);
      }
      HELD.add(identity);
      return new DirectoryLock(channel, identity);
    } catch (IOException cause) {
      throw new EngineException("data directory " + directory + " cannot be used: " + cause, cause);
    }
  }

  /** Whether this process holds the lock. */
  public static synchronized boolean isHeld(Path directory) throws IOException {
    var file = directory.resolve(FILE);
    return Files.exists(file) && HELD.contains(identity(file));
  }

  @Override
  public void close() {
    release(channel, identity);
  }

  private static synchronized void release(FileChannel channel, Object identity) {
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
