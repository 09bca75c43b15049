package dev.torc.cli.transfer.export;

import dev.torc.cli.node.NodeStarter;
import dev.torc.cli.node.RehearseCommand;
import dev.torc.cli.ring.Login;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.verticles.Restore;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A backup that is restored into one temporary node in this process, so that commands can read it. The node has a
 * random password, so no login of the backup is needed.
 */
public final class BackupNode implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final Path directory;
  private final int[] ports;
  private final String password = UUID.randomUUID().toString();
  private NodeStarter.RunningNode node;

  private BackupNode(Path directory, int[] ports) {
    this.directory = directory;
    this.ports = ports;
  }

  /** @param scratch has room for one copy of the data */
  public static BackupNode start(BackupCopies copies, Path scratch, NodeStarter starter, TransferReport report)
      throws IOException {
    var backup = new BackupNode(Files.createTempDirectory(Files.createDirectories(scratch), "export-"),
        RehearseCommand.freePorts(3));
    try {
      report.say("Restoring the backup into %s.", backup.directory);
      var restored = new Restore(copies.directories(), List.of(new Seed(HOST, backup.ports[0], backup.ports[1])),
          backup.directory,
          false).run(copies.changes()).getFirst();
      backup.node = starter.start(backup.config(restored.directory())).await();
      return backup;
    } catch (EngineException | MalformedException failed) {
      throw new TransferException(failed.getMessage(), failed);
    } finally {
      if (backup.node == null) {
        backup.close();
      }
    }
  }

  private NodeConfig config(Path data) {
    var keys = new HashMap<>(Map.of("torc.name", "n1", "torc.data", data.toString(), "torc.client.port", "" + ports[0],
        "torc.peer.port", "" + ports[1], "torc.http.port", "" + ports[2], "torc.client.cluster-port", "off",
        "torc.request.timeout", "1m", "torc.engine.low-space", "0", "torc.client.stop-delay", "0",
        "torc.log.level", "warn"));
    keys.put("torc.sentinel.port", "off");
    keys.put("torc.users", "user default on >" + password + " ~* &* +@all");
    // A backup does not name the limits of its cluster, which may be above the defaults.
    keys.put("torc.client.max-key", "64 KiB");
    keys.put("torc.client.output-limit", "1 GiB");
    return NodeConfig.of(keys);
  }

  ClusterAccess access() {
    return new ClusterAccess(new NodeQuery(HOST, ports[0], NodeQuery.ANSWER_MILLIS, new Login("", password)));
  }

  /** Writes the selected keys into files, which outlast this node. */
  public void export(UnpackedBackup to, KeySelection selection, TransferReport report) throws IOException {
    try (var cluster = access()) {
      ExportCommand.write(cluster, selection::includes, to.keys(), report);
      to.siblings().write(out -> KeySiblings.scan(cluster.connect(), selection::includes, report, found -> {
        found.hiddenType()
            .ifPresent(type -> report.problem("skipped a sibling of " + found.siblings().keyOrField().key()
                + ": it is a " + type + " behind a later write. Only a restore keeps it"));
        if (found.siblings().hiddenValues() > 0) {
          out.accept(found.siblings());
        }
      }).ifPresent(error -> report.problem("skipped all siblings: " + error)));
    }
  }

  @Override
  public void close() throws IOException {
    if (node != null) {
      node.stop().await();
    }
    DirectoryTree.delete(directory);
  }
}
