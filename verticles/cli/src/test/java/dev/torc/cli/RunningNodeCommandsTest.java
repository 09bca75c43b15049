package dev.torc.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cli.remote.BackupCommand;
import dev.torc.cli.remote.StatusCommand;
import dev.torc.engine.Backup;
import dev.torc.verticles.OneNode;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Commands that ask a real node. */
class RunningNodeCommandsTest {

  private final StringWriter out = new StringWriter();

  @TempDir
  Path data;

  @Test
  void statusFailsUntilTheClusterHasFormed() {
    try (var node = OneNode.start(data, Map.of("cluster.expect", "2"))) {
      assertThat(run(new StatusCommand(), port(node))).isEqualTo(1);
      assertThat(out.toString()).contains("This node is not ready");

      out.getBuffer().setLength(0);
      assertThat(run(new StatusCommand(), "--json", port(node))).isEqualTo(1);
      assertThat(new JsonObject(out.toString()).getMap()).containsEntry("ready", false).containsEntry("healthy", false);
    }
  }

  @Test
  void eachBackupHasItsNameAndAnIdOfItsOwn() {
    try (var node = OneNode.start(data)) {
      assertThat(run(new BackupCommand(), "monday", port(node))).isZero();
      assertThat(run(new BackupCommand(), "tuesday", port(node))).isZero();
      var monday = Backup.in(data.resolve("backups/monday"));
      assertThat(monday.name()).isEqualTo("monday");
      assertThat(monday.id()).isNotEmpty().isNotEqualTo(Backup.in(data.resolve("backups/tuesday")).id());
    }
  }

  private static String port(OneNode node) {
    return "--port=" + node.config().client().port();
  }

  private int run(Object command, String... arguments) {
    return new CommandLine(command).setOut(new PrintWriter(out)).execute(arguments);
  }
}
