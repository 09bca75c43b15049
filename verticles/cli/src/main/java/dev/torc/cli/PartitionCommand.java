package dev.torc.cli;

import dev.torc.cli.local.ClusterLayout;
import dev.torc.cli.local.LocalCluster;
import dev.torc.cli.local.Partition;
import dev.torc.cli.local.ProgramName;
import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.config.file.ConfigException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Separates some nodes of a cluster on this machine from the others, until heal joins them. */
@Command(name = "partition", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Cuts nodes of a local cluster off from the others. Clients reach all nodes. Needs root and nft.",
    footer = {
        "", "${ROOT-COMMAND-NAME} heal, or down, ends it. Another partition replaces it."})
final class PartitionCommand extends Subcommand {

  @Option(names = "--data", paramLabel = "DIR", defaultValue = "data",
      description = "The data directory of the cluster (default ./${DEFAULT-VALUE}).")
  private Path data;

  @Parameters(paramLabel = "NODE", arity = "1..*", description = "The nodes on one side: 3 or n3.")
  private List<String> nodes;

  @Override
  public Integer call() {
    var layout = ClusterLayout.recorded(data);
    var homes = layout.homes();
    var minority = nodes.stream().map(layout::home).distinct().toList();
    if (minority.size() == homes.size()) {
      throw new ConfigException("NODE", String.join(" ", nodes), "some of the nodes, so that there is another side");
    }
    new Partition(layout).cut(minority);
    out().println(LocalCluster.names(minority) + " cut off from "
        + LocalCluster.names(homes.stream().filter(home -> !minority.contains(home)).toList())
        + "; clients reach all of them. Join them again with: " + ProgramName.with("heal --data " + data));
    return 0;
  }
}
