package dev.torc.engine.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.OpenFiles;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DatabaseFiles;
import dev.torc.engine.files.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.DbPath;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** An opening ends, whichever type a damaged head of a log has. RocksDB's own reader loops on some. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DamagedHeadTest {
  private static final int BLOCK = 32 << 10;
  private static final int RECYCLED_LAST = 8;
  private static final byte[] KEY = {'k'};
  private static final byte[] VALUE = {'v'};

  private Path place;
  private EngineConfig config;
  private Path log;
  private byte[] whole;

  @BeforeEach
  void writeOneValue(@TempDir Path directory) throws IOException, RocksDBException {
    NativeLibrary.load(directory);
    config = EngineConfig.of(directory, 0);
    place = Files.createDirectory(directory.resolve("copy"));
    var running = directory.resolve(Tables.DIRECTORY);
    try (var tables = Tables.open(running, config)) {
      tables.putMeta(KEY, VALUE);
      tables.sync();
      OpenFiles.copy(running, place);
    }
    log = new DatabaseFiles(place).logs().getLast();
    whole = Files.readAllBytes(log);
    assertThat(whole).isNotEmpty();
  }

  /** Fills the rest of the block and one more, so that a head follows the last record and another begins a block. */
  private static void tear(Path file, int type) throws IOException {
    var tail = new byte[2 * BLOCK - (int) (Files.size(file) % BLOCK)];
    Arrays.fill(tail, (byte) type);
    Files.write(file, tail, StandardOpenOption.APPEND);
  }

  @Test
  void theWritesBeforeAHeadOfAnyTypeAreRead() throws IOException, RocksDBException {
    for (int type = 0; type < 256; type++) {
      tear(Files.write(log, whole), type);
      try (var tables = Tables.openForReading(place, config)) {
        assertThat(tables.meta(KEY)).as("type %d", type).isEqualTo(VALUE);
      }
      assertThat(Files.readAllBytes(log)).startsWith(whole).hasSize(2 * BLOCK);
    }
  }

  @Test
  void anOpeningForWritesEndsTheLogThere() throws IOException, RocksDBException {
    tear(log, RECYCLED_LAST);
    try (var tables = Tables.open(place, config)) {
      assertThat(tables.meta(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void anOpeningThatNeedsTheWholeLogFails() throws IOException {
    tear(log, RECYCLED_LAST);
    assertThatThrownBy(() -> Tables.openWithWholeLog(place, config).close()).hasMessageContaining("checksum");
  }

  @Test
  void theLogMayBeInAnotherDirectoryThanTheManifest(@TempDir Path view) throws IOException, RocksDBException {
    OpenFiles.copy(place, view);
    Files.delete(view.resolve(log.getFileName()));
    tear(log, RECYCLED_LAST);
    try (var tables = Tables.openForReading(view, config, true,
        options -> options.setWalDir(place.toString()).setDbPaths(List.of(new DbPath(place, 0))))) {
      assertThat(tables.meta(KEY)).isEqualTo(VALUE);
    }
  }

  @Test
  void aManifestWithSuchAHeadIsDamaged() throws IOException {
    tear(new DatabaseFiles(place).current().orElseThrow(), RECYCLED_LAST);
    assertThatThrownBy(() -> Tables.openForReading(place, config).close()).isInstanceOfSatisfying(
        RocksDBException.class, it -> assertThat(it.getStatus().getCode()).isEqualTo(Status.Code.Corruption));
  }
}
