package dev.torc.verticles.backup.archive;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Named objects of some megabytes. An object appears whole, and each later call sees it. Each method may throw a
 * {@link BackupException}.
 */
public interface BackupTarget extends AutoCloseable {
  /**
   * @param modifiedMillis by the clock of the target
   * @param archivedMillis from this time on, the object may be in an archive class, which refuses reads
   */
  record Listed(String name, long bytes, long modifiedMillis, long archivedMillis) {
    Listed(String name, long bytes, long modifiedMillis) {
      this(name, bytes, modifiedMillis, Long.MAX_VALUE);
    }
  }

  /** Passes each object below a folder at least once, with its whole name. The visitor may delete that object. */
  void list(String folder, Consumer<Listed> visitor);

  /** Only for a folder with few objects. */
  default List<Listed> list(String folder) {
    var all = new LinkedHashSet<Listed>();
    list(folder, all::add);
    return List.copyOf(all);
  }

  /** The last names of the folders in a folder. */
  List<String> folders(String folder);

  Optional<byte[]> read(String name);

  void write(String name, byte[] content);

  void delete(String name);

  /** Called when a folder's objects are deleted. Only a directory has folders of its own. */
  default void deleteIfEmpty(String folder) {}

  @Override
  default void close() {}
}
