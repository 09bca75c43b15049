package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.config.Seed;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What nodes of commit 10506eaa have written. One node was stopped, and one was killed; both have sorted files, a file
 * of large values and a write-ahead log. A cluster of three made the backup monday, changed a key, and made the backup
 * tuesday two seconds later. {@link #assertIsWhole} says what clients had written in each case.
 */
@Timeout(180)
class FormatTwoDataTest {

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void aDataDirectoryOpensWhole(String end) throws Exception {
    ReleasedDataTest.unpack("/released/" + end + "-at-10506eaa.zip", directory);
    // The second start reads what the first one has written in the present format.
    assertIsWhole(directory);
    assertIsWhole(directory);
  }

  @Test
  void aBackupIsRestoredWhole() throws Exception {
    assertIsWhole(restore("new", "monday/n1", "monday/n2"));
  }

  @Test
  void allRestoredNodesHaveOneClusterKey() throws IOException {
    ReleasedDataTest.unpack("/released/backups-at-10506eaa.zip", directory);
    var restored = new Restore(List.of(directory.resolve("monday/n1"), directory.resolve("monday/n2")),
        List.of(Seed.parse("127.0.0.1:7001"), Seed.parse("127.0.0.1:7002")), directory.resolve("new"), false).run();

    assertThat(restored.stream().map(node -> ClusterKey.read(node.directory(), Optional.empty()).own()).distinct())
        .singleElement().matches(Optional::isPresent);
  }

  @Test
  void aCopyOfTheNextBackupIsRefusedByItsTime() {
    assertThatThrownBy(() -> restore("new", "monday/n1", "tuesday/n3", "monday/n2")).isInstanceOf(StartException.class)
        .hasMessageStartingWith(directory.resolve("tuesday/n3") + " was made 1801 ms later than");
  }

  @Test
  void aRestoreOverAUsedDirectoryIsNamedAndNoFileChanges() throws IOException {
    var used = directory.resolve("used");
    ReleasedDataTest.unpack("/released/stopped-at-10506eaa.zip", used);
    var restored = restore("new", "monday/n1", "monday/n2");
    for (var file : files(restored)) {
      Files.copy(file, used.resolve(restored.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
    }
    var before = files(used);
    assertThatThrownBy(() -> OneNode.start(used)).hasMessageContaining("rocksdb holds files of two databases");
    assertThat(files(used)).isEqualTo(before);
  }

  private static List<Path> files(Path below) throws IOException {
    try (var files = Files.walk(below)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private Path restore(String target, String... copies) throws IOException {
    ReleasedDataTest.unpack("/released/backups-at-10506eaa.zip", directory);
    return new Restore(Stream.of(copies).map(directory::resolve).toList(), List.of(Seed.parse("127.0.0.1:7001")),
        directory.resolve(target), false).run().getFirst().directory();
  }

  private static void assertIsWhole(Path data) throws InterruptedException {
    assertIsWhole(data, client -> {});
  }

  /** @param more checks what only a later format has */
  static void assertIsWhole(Path data, Consumer<RespClient> more) throws InterruptedException {
    try (var node = OneNode.start(data, Map.of("name", "n1", "cluster.replicas", "3", "clock.max-skew", "10 ms"));
        var client = node.connect()) {
      // The node was away for long, or was killed on another machine. So it first checks its slots.
      while (client.ask("GET plain:0").startsWith("-CLUSTERDOWN")
          || !client.ask("INFO torc").contains("catching_up:no")) {
        Thread.sleep(20);
      }
      assertHasStrings(client);
      more.accept(client);
      assertThat(client.askAll("HGET hash a", "HGET hash b", "HLEN hash", "PEXPIRETIME hash", "SMISMEMBER set a b c",
          "ZRANGE ranks 0 -1 WITHSCORES", "LRANGE list 0 -1", "HGETALL renamed", "EXISTS before", "SMEMBERS tx:b"))
          .containsExactly("'1'", "'2'", ":2", ":4102444800000", "[:1, :1, :0]", "['a', '1.5', 'b', '2', 'c', '3']",
              "['b', 'c', 'd']", "['f', 'v']", ":0", "['2']");
      assertThat(client.askAll("FCALL seven 0", "EVALSHA c2db959528781f82a78b455e9842f46a02a43b61 0", "SELECT 3",
          "GET plain:0", "HGETALL hash", "SELECT 0"))
          .containsExactly(":7", ":8", "+OK", "'other'", "['z', '26']", "+OK");
      assertThat(client.ask("KV.POLICY GET cart:")).contains("latest");
      assertThat(client.askAll("AUTH alice wonderland", "GET plain:1")).containsExactly("+OK", "'value-1'");
      assertThat(client.ask("GET cart:a")).startsWith("-NOPERM");
    }
  }

  private static void assertHasStrings(RespClient client) {
    for (int i = 0; i < 40; i++) {
      assertThat(client.ask("GET plain:" + i)).isEqualTo("'value-" + i + "'");
    }
    assertThat(client.ask("GET large")).isEqualTo("'" + "x".repeat(100_000) + "'");
    assertThat(client.askAll("MGET expires expired gone cart:a counter hits:a tx:a", "GET ledger:a", "GETBIT bits 9",
        "PEXPIRETIME expires")).containsExactly("['later', nil, nil, 'apples', '9', '7', '1']", "'5'", ":1",
            ":4102444800000");
    assertThat(client.ask("KV.GET both")).contains("'one'", "'two'");
  }
}
