package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What nodes of commit 0cd71026 have written: the keys of {@link FormatThreeDataTest}, a string in segments, and a
 * trimmed list. One node was stopped, and one was killed with batches in its ledger. A cluster of three made the
 * backup.
 */
@Timeout(180)
class FormatFourDataTest {

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void aDataDirectoryOpensWhole(String end) throws Exception {
    ReleasedDataTest.unpack("/released/" + end + "-at-0cd71026.zip", directory);
    assertIsWhole(directory);
    assertIsWhole(directory);
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    ReleasedDataTest.unpack("/released/backups-at-0cd71026.zip", directory);
    var restored = new Restore(List.of(directory.resolve("n1"), directory.resolve("n2")),
        List.of(Seed.parse("127.0.0.1:7001")), directory.resolve("new"), false).run().getFirst();
    assertIsWhole(restored.directory());
    FormatTwoDataTest.assertIsWhole(restored.directory(),
        client -> assertThat(restored.keys()).isEqualTo(FormatThreeDataTest.keys(client)));
  }

  /** Version 0.5.0 has opened the stopped directory, has written each form that it adds, and was killed. */
  @Test
  void aDirectoryThatFormatFiveHasContinuedOpensWhole() throws Exception {
    ReleasedDataTest.unpack("/released/killed-at-525c296b.zip", directory);

    assertIsWhole(directory,
        client -> assertThat(client.askAll("BITPOS sparse 1", "STRLEN outlined", "LRANGE purged 0 -1", "INCR last"))
            .containsExactly(":8000000", ":20000", "['1199', '1200']", ":2"));
  }

  private static void assertIsWhole(Path data) throws InterruptedException {
    assertIsWhole(data, client -> {});
  }

  static void assertIsWhole(Path data, Consumer<RespClient> more) throws InterruptedException {
    FormatTwoDataTest.assertIsWhole(data, client -> {
      more.accept(client);
      FormatThreeDataTest.assertHasStreamAndField(client);
      assertThat(client.ask("GET segments"))
          .isEqualTo("'" + "s".repeat(70_000) + "changed" + "s".repeat(29_993) + "end'");
      assertThat(client.askAll("LLEN queue", "LINDEX queue 0", "LRANGE queue -2 -1")).containsExactly(":200", "'100'",
          "['298', '299']");
    });
  }
}
