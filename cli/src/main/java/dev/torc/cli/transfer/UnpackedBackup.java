package dev.torc.cli.transfer;

import dev.torc.engine.files.DirectoryTree;
import dev.torc.verticles.backup.BackupDownload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The selected keys of a backup as an RDB file, with their siblings beside it. An interrupted import continues from
 * these files. A second export would lack the keys that have expired since, so no place of the first one would hold.
 *
 * @param name of the backup, as the command line has it
 */
record UnpackedBackup(String name, Path directory) {
  Path keys() {
    return directory.resolve("keys.rdb");
  }

  SourceFiles files() {
    return SourceFiles.named(name, keys());
  }

  SiblingFile siblings() {
    return new SiblingFile(directory.resolve("siblings"));
  }

  /** The siblings of the keys that the import writes. */
  SiblingFile chosenSiblings() {
    return new SiblingFile(directory.resolve("chosen-siblings"));
  }

  void delete() {
    try {
      DirectoryTree.delete(directory);
    } catch (IOException failed) {
      throw ImportState.failure(directory, failed);
    }
  }

  /** An interrupted download stays, so that the next import continues it. */
  static void deleteExceptDownload(Path directory) {
    try {
      var files = Files.isDirectory(directory) ? ImportState.files(directory) : List.<Path>of();
      for (var file : files.stream().anyMatch(BackupDownload::isIn) ? files : List.of(directory)) {
        if (!BackupDownload.isIn(file)) {
          DirectoryTree.delete(file);
        }
      }
    } catch (IOException failed) {
      throw ImportState.failure(directory, failed);
    }
  }
}
