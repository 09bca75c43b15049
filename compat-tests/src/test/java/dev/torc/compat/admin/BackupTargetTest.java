package dev.torc.compat.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.Eventually;
import dev.torc.compat.process.S3Server;
import dev.torc.compat.process.Torc;
import dev.torc.engine.files.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster backs up to S3 by its schedule, loses keys and then all disks, and gets both back. */
@Tag("long")
@Timeout(600)
class BackupTargetTest {
  private static final String TARGET = "s3://torc/shop";

  private final Map<String, String> variables = new HashMap<>(
      Map.of("TORC_BACKUP_TARGET", TARGET, "TORC_BACKUP_EVERY", "0", "TORC_BACKUP_KEEP", "1"));

  @Test
  void keysAndTheWholeClusterReturnFromTheTarget() throws IOException {
    try (var s3 = S3Server.start()) {
      variables.putAll(s3.variables());
      try (var cluster = Cluster.start("target", 3, variables, Cluster.HASTE)) {
        assertThat(call(cluster, 0, "MSET", "cart:1", "milk", "cart:2", "tea", "other", "x")).isEqualTo("OK");
        call(cluster, 0, "RPUSH", "cart:list", "a", "b");
        assertThat(torc("backup", "first", "--to", TARGET, "--port", "" + cluster.port(0))).contains("n3 ",
            "first is complete");
        bringDeletedKeysBack(cluster);
        loseAllDisks(cluster);
        followTheScheduleWithoutANode(cluster);
        s3.process().destroyForcibly();
        Eventually.that("status warns", Duration.ofSeconds(90),
            () -> call(cluster, 1, "INFO", "torc").toString().contains("backups fail"));
        Eventually.that("no copy is left", Duration.ofSeconds(90),
            () -> !Files.exists(cluster.home(1).resolve("backups/.upload")));
        assertThat(cluster.log(1) + call(cluster, 1, "CONFIG", "GET", "*")).contains(TARGET)
            .doesNotContain(S3Server.SECRET);
      }
    }
  }

  private void bringDeletedKeysBack(Cluster cluster) {
    call(cluster, 0, "DEL", "cart:1", "cart:list", "other");
    call(cluster, 0, "SET", "cart:2", "coffee");
    var imported = Torc.run(variables, "import", TARGET, "--match", "cart:*", "--port", "" + cluster.port(1), "--state",
        Cluster.fresh("import") + "/state");
    assertThat(imported.text()).contains("Imported 2 keys", "skipped \"cart:2\"");
    assertThat(call(cluster, 2, "MGET", "cart:1", "cart:2", "other")).isEqualTo(Arrays.asList("milk", "coffee", null));
    assertThat(call(cluster, 2, "LRANGE", "cart:list", "0", "-1")).isEqualTo(List.of("a", "b"));
  }

  private void loseAllDisks(Cluster cluster) throws IOException {
    for (int node = 0; node < 3; node++) {
      cluster.kill(node);
      DirectoryTree.delete(cluster.home(node));
    }
    variables.putAll(Map.of("TORC_BACKUP_RESTORE", "latest", "TORC_BACKUP_EVERY", "5s"));
    cluster.up(variables);
    cluster.awaitAllUp();
    assertThat(call(cluster, 2, "MGET", "cart:1", "cart:2", "other")).isEqualTo(List.of("milk", "tea", "x"));
    assertThat(call(cluster, 1, "RPUSH", "cart:list", "c")).isEqualTo(3L);
  }

  private void followTheScheduleWithoutANode(Cluster cluster) {
    cluster.kill(0);
    Eventually.that("two backups lack n1", Duration.ofMinutes(4), () -> (cluster.log(1) + cluster.log(2)).lines()
        .filter(it -> it.contains("backup: Warning: there is no copy of n1")).count() > 1);
    assertThat(torc("backups")).contains("first", "  n2, n3");
    assertThat(torc("backups", "--verify", "first")).contains("n1  intact");
    assertThat(torc("status", "--port", "" + cluster.port(1))).contains("The last complete backup is ");
  }

  private String torc(String... words) {
    var ended = Torc.run(variables, words);
    assertThat(ended.exit()).as(ended.text()).isZero();
    return ended.text();
  }

  private static Object call(Cluster cluster, int node, String... words) {
    try (var socket = cluster.connect(node)) {
      return socket.call(words);
    }
  }
}
