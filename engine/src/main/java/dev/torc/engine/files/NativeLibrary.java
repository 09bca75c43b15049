package dev.torc.engine.files;

import dev.torc.engine.config.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * RocksDB's native code. The Java library unpacks it into a temporary file of 17 MB. It removes the file when the
 * process ends, but not if the process is killed. This class removes the file as soon as it is loaded, and the process
 * keeps its content.
 */
public final class NativeLibrary {
  /** A setting of the Java library: the directory for the file. */
  private static final String DIRECTORY = "ROCKSDB_SHAREDLIB_DIR";

  private static boolean isLoaded;

  private NativeLibrary() {}

  /**
   * Has no effect after the first successful call.
   *
   * @param data gets the file if files in the system's temporary directory cannot be executed
   * @throws EngineException if the file cannot be executed in either directory
   */
  public static synchronized void load(Path data) {
    if (isLoaded) {
      return;
    }
    var own = System.getenv(DIRECTORY);
    var first = Path.of(own == null || own.isEmpty() ? System.getProperty("java.io.tmpdir") : own);
    try {
      loadIn(first);
    } catch (IOException | UnsatisfiedLinkError refused) {
      loadInstead(data, "RocksDB's native library cannot be loaded in " + first + ": " + refused.getMessage());
    }
    RocksDB.loadLibrary();
    isLoaded = true;
  }

  private static void loadInstead(Path data, String refusal) {
    try {
      Files.createDirectories(data);
      loadIn(data);
    } catch (IOException | UnsatisfiedLinkError refused) {
      throw new EngineException(refusal + "; nor in " + data + ". Set " + DIRECTORY
          + " to a directory whose files may be executed", refused);
    }
  }

  private static void loadIn(Path parent) throws IOException {
    var directory = Files.createTempDirectory(parent, "torc-");
    try {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
    } finally {
      DirectoryTree.delete(directory);
    }
  }
}
