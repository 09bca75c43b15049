package dev.torc.cli;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.LocalCluster;
import dev.torc.cli.local.NodeHome;
import dev.torc.cli.local.Partition;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.start.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stops the nodes of a data directory and keeps their data. */
@Command(name = "down", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Stops the nodes of a data directory and keeps their data.")
final class DownCommand extends Subcommand {

  @Option(names = "--data", paramLabel = "DIR", defaultValue = "data",
      description = "The data directory of the cluster (default ./${DEFAULT-VALUE}).")
  private Path data;

  @Override
  public Integer call() {
    Path directory = data.toAbsolutePath().normalize();
    var running = homes(directory).stream().filter(NodeHome::isRunning).toList();
    new LocalCluster(new ClusterLayout(directory, 1, 1), out()).stop(running, LocalCluster.STOP_LIMIT);
    out().println(running.isEmpty()
        ? "No node runs in " + directory
        : "Stopped " + LocalCluster.names(running) + "; the data stays in " + directory);
    Partition.healRecorded(directory, out());
    return 0;
  }

  private static List<NodeHome> homes(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new StartException("--data = " + directory + " is not allowed; allowed: a directory that "
          + ProgramName.with("up made"));
    }
    try (var children = Files.list(directory)) {
      return children.filter(child -> Files.exists(child.resolve("torc.pid"))).sorted()
          .map(child -> new NodeHome(child.getFileName().toString(), 0, child)).toList();
    } catch (IOException failed) {
      throw new StartException("data directory " + directory + " cannot be read: " + failed, failed);
    }
  }
}
