package dev.torc.cli.transfer.export;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.source.SourceFiles;
import dev.torc.engine.files.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The selected keys of a backup as an RDB file, with their siblings beside it. An interrupted import continues from
 * these files. A second export would lack the keys that have expired since, so no place of the first one would hold.
 *
 * @param name of the backup, as the command line has it
 */
public record UnpackedBackup(String name, Path directory) {
  Path keys() {
    return directory.resolve("keys.rdb");
  }

  public SourceFiles files() {
    return SourceFiles.named(name, keys());
  }

  public SiblingFile siblings() {
    return new SiblingFile(directory.resolve("siblings"));
  }

  /** The siblings of the keys that the import writes. */
  public SiblingFile chosenSiblings() {
    return new SiblingFile(directory.resolve("chosen-siblings"));
  }

  public void delete() {
    try {
      DirectoryTree.delete(directory);
    } catch (IOException failed) {
      throw ImportState.failure(directory, failed);
    }
  }
}
