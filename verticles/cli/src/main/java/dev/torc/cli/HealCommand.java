package dev.torc.cli;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.Partition;
import dev.torc.cli.local.Subcommand;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Ends a partition. Without a partition it changes nothing. */
@Command(name = "heal", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Ends a partition of the cluster. Needs root and nft.")
final class HealCommand extends Subcommand {

  @Option(names = "--data", paramLabel = "DIR", defaultValue = "data",
      description = "The data directory of the cluster (default ./${DEFAULT-VALUE}).")
  private Path data;

  @Override
  public Integer call() {
    var layout = ClusterLayout.recorded(data);
    new Partition(layout).heal();
    out().println("All nodes of " + layout.data() + " reach each other.");
    return 0;
  }
}
