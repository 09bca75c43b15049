package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What nodes of version 0.6.0 have written: the keys of {@link FormatFourDataTest}, the forms that format 5 adds, a
 * HyperLogLog and a place. One node was stopped, and one was killed right after a transaction. The killed one has half
 * of its writes only in the write-ahead log. A cluster of three made the backup.
 */
@Timeout(180)
class FormatSixDataTest {

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void aDataDirectoryOpensWhole(String end) throws Exception {
    ReleasedDataTest.unpack("/released/" + end + "-at-64391049.zip", directory);
    assertIsWhole(directory, client -> assertThat(client.ask("INCR last")).isEqualTo(":2"));
    assertIsWhole(directory, client -> assertThat(client.ask("INCR last")).isEqualTo(":3"));
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    ReleasedDataTest.unpack("/released/backups-at-64391049.zip", directory);
    var restored = new Restore(List.of(directory.resolve("n1"), directory.resolve("n2")),
        List.of(Seed.parse("127.0.0.1:7001")), directory.resolve("new"), false).run().getFirst();

    assertThat(Files.getPosixFilePermissions(restored.directory()))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    assertIsWhole(restored.directory(), client -> {
      assertThat(client.ask("GET last")).isEqualTo("'1'");
      assertThat(restored.keys()).isEqualTo(FormatThreeDataTest.keys(client));
    });
  }

  private static void assertIsWhole(Path data, Consumer<RespClient> more) throws InterruptedException {
    FormatFourDataTest.assertIsWhole(data, more.andThen(client -> {
      assertThat(client.askAll("BITPOS sparse 1", "LRANGE purged 0 -1", "PFCOUNT visitors", "GEOHASH places palermo"))
          .containsExactly(":8000000", "['1199', '1200']", ":3", "['sqc8b49rny0']");
      assertThat(client.ask("GET outlined")).isEqualTo("'" + "o".repeat(20_000) + "'");
    }));
  }
}
