package dev.torc.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedBackupTest {
  @Test
  void anImportThatHasWrittenNothingLeavesOnlyItsInterruptedDownload(@TempDir Path parent) throws IOException {
    var state = parent.resolve("state");
    var unpacked = state.resolve(ImportState.UNPACKED);
    var download = unpacked.resolve("backup-0123456789abcdef-1");
    DirectoryLock.take(download).close();
    Files.createFile(unpacked.resolve("keys.rdb"));

    ImportState.open(state, false).close();

    assertThat(ImportState.files(unpacked)).containsExactly(download);
    DirectoryTree.delete(download);
    ImportState.open(state, false).close();
    assertThat(state).doesNotExist();
  }
}
