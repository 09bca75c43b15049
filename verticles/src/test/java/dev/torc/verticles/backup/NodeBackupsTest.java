package dev.torc.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.time.Moment;
import dev.torc.verticles.OneNode;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NodeBackupsTest {
  private static final long MONTH_MILLIS = 30 * 86_400_000L;

  @TempDir
  private Path data;
  @TempDir
  private Path target;
  @TempDir
  private Path other;

  private OneNode start() {
    var node = OneNode.start(data, Map.of("backup.target", target.toString(), "backup.every", "0"));
    try (var client = node.connect()) {
      await(() -> client.ask("SET card 4711").equals("+OK"));
    }
    return node;
  }

  /** The test's time limit ends it. */
  private static void await(BooleanSupplier holds) {
    while (!holds.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).isFalse();
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Test
  void anotherTargetNeedsTheRightToReadAllKeys() {
    try (var node = start(); var admin = node.connect(); var cron = node.connect()) {
      assertThat(admin.ask("ACL SETUSER cron on >secret +info +kv.backup ~cache:* %W~*")).isEqualTo("+OK");
      assertThat(cron.ask("AUTH cron secret")).isEqualTo("+OK");

      for (var chosen : List.of(other, Path.of(target + "/.."), target.resolve("public"))) {
        assertThat(cron.ask("KV.BACKUP UPLOAD mine " + chosen)).startsWith("-NOPERM");
      }
      assertThat(other).isEmptyDirectory();
      assertThat(cron.ask("KV.BACKUP UPLOAD mine " + target)).contains("is complete");
      assertThat(admin.ask("ACL SETUSER reader on >secret +kv.backup %R~*")).isEqualTo("+OK");
      assertThat(cron.askAll("AUTH reader secret", "KV.BACKUP UPLOAD mine " + other).getLast()).contains("is complete");
    }
  }

  /** The time of the node differs from that of the machine, and is a month ahead for one backup. */
  @Test
  void theScheduleFollowsTheTimeOfTheNodeAndGoesOnAfterAJump() {
    var settings = NodeConfig.of(Map.of("torc.backup.target", target.toString(), "torc.backup.keep", "1")).backup();
    long dueMillis = settings.schedule().offsetMillis();
    var wallMillis = new AtomicLong(dueMillis - 1);
    var steadyMillis = new AtomicLong();
    try (var node = start();
        var archive = new BackupArchive(target.toString(), settings);
        var backups = new NodeBackups(
            new BackupHost(settings, 5_000, node.state()::view, node.state().engine().backup(),
                node.state().engine().changes(),
                () -> new Moment(steadyMillis.get(), wallMillis.get()), () -> 0,
                (peer, order) -> CompletableFuture.completedFuture(List.of())))) {
      backups.start();
      steadyMillis.set(1);
      wallMillis.set(dueMillis + MONTH_MILLIS);
      await(() -> backups.ageSeconds().isPresent());

      steadyMillis.set(86_400_001);
      wallMillis.set(dueMillis + 86_400_000);

      await(() -> archive.list().size() == 2 && backups.ageSeconds().isPresent());
      assertThat(archive.list()).map(BackupManifest::takenMillis).containsExactly(dueMillis + MONTH_MILLIS,
          dueMillis + 86_400_000);
      assertThat(backups.warning()).get().asString().contains("is dated in the future, at 1970-01-31T02:30:00Z");
      wallMillis.addAndGet(7_000);
      assertThat(backups.ageSeconds()).hasValue(7);
    }
  }
}
