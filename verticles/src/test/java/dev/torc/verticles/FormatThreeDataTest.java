package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.verticles.config.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What nodes of commit 72395826 have written: the keys of {@link FormatTwoDataTest}, a stream with a group, and a field
 * that expires. One node was stopped, and one was killed with batches in its ledger. A cluster of three made the
 * backup.
 */
@Timeout(180)
class FormatThreeDataTest {

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void aDataDirectoryOpensWhole(String end) throws Exception {
    ReleasedDataTest.unpack("/released/" + end + "-at-72395826.zip", directory);
    assertIsWhole(directory);
    assertIsWhole(directory);
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    ReleasedDataTest.unpack("/released/backups-at-72395826.zip", directory);
    var restored = new Restore(List.of(directory.resolve("n1"), directory.resolve("n2")),
        List.of(Seed.parse("127.0.0.1:7001")), directory.resolve("new"), false).run().getFirst();
    assertIsWhole(restored.directory());
    FormatTwoDataTest.assertIsWhole(restored.directory(),
        client -> assertThat(restored.keys()).isEqualTo(keys(client)));
  }

  static long keys(RespClient client) {
    return IntStream.range(0, 16)
        .mapToLong(database -> Long.parseLong(
            client.askAll("SELECT " + database, "DBSIZE", "SELECT 0").get(1).substring(1)))
        .sum();
  }

  private static void assertIsWhole(Path data) throws InterruptedException {
    FormatTwoDataTest.assertIsWhole(data, FormatThreeDataTest::assertHasStreamAndField);
  }

  static void assertHasStreamAndField(RespClient client) {
    assertThat(client.askAll("XRANGE log - +", "XPENDING log workers", "HPEXPIRETIME fields FIELDS 1 f"))
        .containsExactly("[['2-1', ['f', 'b']], ['3-1', ['f', 'c']]]", "[:1, '2-1', '2-1', [['ann', '1']]]",
            "[:4102444800000]");
  }
}
