package dev.torc.verticles.backup;

import java.util.List;
import java.util.Optional;

/**
 * Named objects of some megabytes. An object appears whole, and each later call sees it. Each method may throw a
 * {@link BackupException}.
 */
interface BackupTarget extends AutoCloseable {
  /** @param modifiedMillis by the clock of the target */
  record Listed(String name, long bytes, long modifiedMillis) {}

  /** All objects below a folder, with their whole names. */
  List<Listed> list(String folder);

  /** The last names of the folders in a folder. */
  List<String> folders(String folder);

  Optional<byte[]> read(String name);

  void write(String name, byte[] content);

  void delete(String name);

  @Override
  default void close() {}
}
